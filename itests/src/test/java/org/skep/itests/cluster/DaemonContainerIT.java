package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.RSYNC;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Runs {@code skepd} in a container with the options of the manual. The container uses the machine's programs. */
@Requires({RESTIC, RSYNC})
@LongTest
class DaemonContainerIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(1).withEngines();

    private final VirtualHost host = hosts.get(1);

    @Test
    void makesAConsistentBackup() throws IOException {
        Matcher options = Pattern.compile("--name skepd --restart always (.*) \\\\")
                .matcher(Files.readString(Distribution.sources().resolve("docs/guides/install.md")));
        assertThat(options.find()).isTrue();
        Path skep = Path.of(Distribution.unpack().skep());
        sh("""
                docker run -d --name skepd %1$s -v /run:/run -v %2$s:%2$s -v %3$s:%3$s:ro -v %4$s:%4$s:ro -e JAVA_HOME=%4$s \
                -v /usr:/usr:ro -v /lib:/lib:ro -v /lib64:/lib64:ro -v /etc/alternatives:/etc/alternatives:ro \
                -v /bin:/bin:ro -e SKEP_STATE_DIR=%2$s/state busybox %3$s/bin/skepd --runtime docker --state-dir %2$s/state \
                --docker-host unix:///run/docker.sock""".formatted(options.group(1), host.home(), skep.getParent().getParent(), System.getProperty("java.home")));
        String exec = "docker exec -i skepd " + skep + " ";
        eventually(
                "the daemon responds", () -> host.run("sh", "-c", exec + "info").status() == 0);
        sh(exec + "swarm init --advertise-addr " + host.address());
        sh("echo hunter2 | " + exec + "secret create password -");
        sh(exec + "backup-target create local --password-secret password --repository "
                + Files.createDirectory(host.home().resolve("backups")));
        sh(
                exec
                        + "service create -q --no-resolve-image --name db --mount src=db,dst=/data busybox sh -c 'while date >>/data/log; do sleep 0.1; done'");

        sh(exec + "volume backup db --target local");

        assertThat(sh(exec + "volume inspect db")).contains("\"Consistent\": true");
    }

    private String sh(String script) {
        return host.run("sh", "-ec", script).expectSuccess();
    }
}
