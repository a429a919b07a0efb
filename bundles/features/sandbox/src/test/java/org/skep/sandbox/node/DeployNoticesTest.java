package org.skep.sandbox.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;

class DeployNoticesTest {

    @TempDir
    private Path exchange;

    private final FakeSession session = new FakeSession();

    @ParameterizedTest
    @CsvSource({"alpine:3, true, true", "host:5000/app, true, true", "host:perl, true, false", "alpine:3, false, false"
    })
    void warnsAboutAnIgnoredImage(String image, boolean runsProcesses, boolean warns) throws Exception {
        new DeployNotices(new Sandbox(exchange, runsProcesses))
                .beforeDeploy(List.of(service(image).build()), session);

        assertThat(session.stderr().contains("ignores the image " + image)).isEqualTo(warns);
    }

    @Test
    void asksAtATerminal() throws Exception {
        DeployNotices notices = new DeployNotices(new Sandbox(exchange, /* runsProcesses= */ true));
        List<ServiceSpec> services = List.of(service("alpine").build());

        notices.beforeDeploy(services, new FakeSession().screen(80, 24).typing("y"));
        assertThatThrownBy(() ->
                        notices.beforeDeploy(services, session.screen(80, 24).typing("n")))
                .hasMessageContaining("changed nothing");
    }

    @ParameterizedTest
    @CsvSource({
        "/home/ann/app/data, false, ''",
        "/var/run/docker.sock, false, ''",
        "/home/ann/apple, false, .*does not have the files.*--share /home/ann/apple.*",
        "/srv/data, true, .*does not have the files.*--share /srv/data.*"
    })
    void warnsAboutABindMountThatIsNotShared(String source, boolean readOnly, String warning) throws Exception {
        Files.writeString(exchange.resolve("shares"), "/home/ann/app\n");
        ServiceSpec.Builder service = service("web");
        service.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.BIND)
                .setSource(source)
                .setReadonly(readOnly);

        new DeployNotices(new Sandbox(exchange, /* runsProcesses= */ false))
                .afterDeploy(List.of(service.build()), session);

        assertThat(session.stderr().strip()).matches(warning);
    }

    private static ServiceSpec.Builder service(String image) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getTaskBuilder().getContainerBuilder().setImage(image);
        return spec;
    }
}
