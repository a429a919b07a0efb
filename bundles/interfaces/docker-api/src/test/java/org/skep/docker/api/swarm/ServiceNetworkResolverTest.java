package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.testing.StubEngineAccess;
import org.skep.protocol.ServiceSpec;

class ServiceNetworkResolverTest {

    private static final String HOST = "3f2a".repeat(16);
    private static final String LOCAL = "b0b0".repeat(16);

    private final ServiceNetworkResolver networks =
            new ServiceNetworkResolver(new LocalEngineClient(() -> new StubEngineAccess(
                    Map.of("/networks/" + HOST, "{\"Name\":\"host\"}", "/networks/" + LOCAL, "{\"Name\":\"mine\"}"))));

    private static ServiceSpec on(String... targets) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        for (String target : targets) {
            spec.getTaskBuilder().addNetworksBuilder().setTarget(target);
        }
        return spec.build();
    }

    @Test
    void resolvesEngineIdOfPredefinedNetwork() {
        String unknown = "0".repeat(64);
        assertThat(networks.resolve(on("front", HOST, unknown))).isEqualTo(on("front", "host", unknown));
    }

    @Test
    void rejectsLocalNetwork() {
        assertThatThrownBy(() -> networks.resolve(on(LOCAL)))
                .isInstanceOf(SkepException.class)
                .hasMessageStartingWith(
                        "The network mine cannot be used with services. Only networks scoped to the swarm");
    }
}
