package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.control.Control;
import org.skep.control.Images;
import org.skep.control.Registries;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.ControlGrpc;

class RegistryAuthHeaderTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"username":"anna","password":"x"}              | 1
            {"username":"","identitytoken":"t"}             | 1
            {"username":"","password":"","identitytoken":""} | 0
            {"Username":"anna","Password":"expired"}        | 0
            {"username":"anna","password":"unreachable"}    | 0
            {"username":"anna","password":"no engine"}      | 0
            {}                                              | 0
            """)
    void replacesALoginOnlyIfTheRegistryAcceptsTheNewLogin(String header, int kept) {
        List<Object> logins = new ArrayList<>();
        FakeLeader leader = new FakeLeader().onChange(ControlGrpc.getLoginMethod(), logins::add);
        Registries registries = new Registries(new StubControl(leader).leader(), () -> {});
        Images images = PartialStub.of(
                Images.class, Map.of("hasOtherLogin", args -> true, "verify", args -> switch (((RegistryCredentials)
                                args[0])
                        .password()) {
                    case "expired" -> throw SkepException.user(ErrorCodes.LOGIN_REFUSED, "refused", "");
                    case "unreachable" -> throw SkepException.external("LOGIN_FAILED", "timeout", "", null);
                    case "no engine" -> Optional.empty();
                    default -> Optional.of(args[0]);
                }));
        RecordingExchange asked = new RecordingExchange(Role.OPERATOR, "POST", "/services/create", "")
                .with("X-Registry-Auth", Base64.getEncoder().encodeToString(header.getBytes(StandardCharsets.UTF_8)));
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getTaskBuilder().getContainerBuilder().setImage("example.com/app:1");

        new RegistryAuthHeader(PartialStub.of(
                        Control.class, Map.of("registries", args -> registries, "images", args -> images)))
                .apply(
                        new ApiCall(
                                new DefaultHeadersExchange(asked, Map.of()), ApiPath.of("/services/create"), List.of()),
                        spec.build());

        assertThat(logins).hasSize(kept);
    }
}
