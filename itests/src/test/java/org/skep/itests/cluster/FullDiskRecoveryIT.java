package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests that the only manager can remove the services whose logs fill its disk, which its engine also uses. */
@LongTest
class FullDiskRecoveryIT {

    /** Writes 3 MB to a volume and 2 MB to the log, and then writes without end once the disk is nearly full. */
    private static final String WRITER = "sh -c 'head -c 3000000 /dev/zero >data/file; yes $(seq 200) | head -n 3000;"
            + " until [ $(($(stat -f -c %a*%S .))) -lt 16000000 ]; do sleep 0.2; done;"
            + " while :; do yes $(seq 200) | head -n 200; sleep 0.02; done'";

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withDisks(256).withEngines();

    @Test
    void recoversWithProcessRuntime() {
        assertRecovers(hosts.get(1), "process");
    }

    @Test
    void recoversWithDockerRuntime() {
        assertRecovers(hosts.get(2), "docker");
    }

    private static void assertRecovers(VirtualHost host, String runtime) {
        String state = host.home().resolve("state").toString();
        host.run("mkdir", state + "/tmp").expectSuccess();
        host.skepd().options("--runtime", runtime).setJvmOptions("-Djava.io.tmpdir=" + state + "/tmp");
        SwarmFixture swarm = SwarmFixture.of(List.of(host), List.of());
        for (String name : List.of("first", "second")) {
            swarm.skep(("service create --name %1$s --update-monitor 100ms --stop-grace-period 1s"
                            + " --mount type=volume,source=%1$s-data,target=/data busybox %2$s")
                    .formatted(name, WRITER));
        }
        eventually("both tasks run", () -> countWriters(host) == 2);
        host.run("fallocate", "-l", Long.toString(freeBytes(host) - 12_000_000), state + "/ballast")
                .expectSuccess();

        useUpLogSpace(host);
        assertThat(host.skep("doctor").expect(1).out())
                .contains("is full", "the log of task first.1", "the log of task second.1", "volume first-data")
                .containsPattern("service scale (first|second)=0")
                .doesNotContain("system prune");
        swarm.skep("service scale first=0");
        eventually("the first task has stopped", () -> countWriters(host) == 1);
        eventually(
                "the first task's log is deleted",
                () -> !host.skep("doctor").out().contains("task first.1"));

        useUpLogSpace(host);
        host.skepd().stop();
        eventually("the task has taken the space that the daemon freed", () -> isFull(host));
        host.skepd().start();
        swarm.skep("service rm first");
        swarm.skep("volume rm --force first-data");
        useUpLogSpace(host);
        swarm.skep("service rm second");
        eventually("the second task has stopped", () -> countWriters(host) == 0);
        eventually("the space is free", () -> freeBytes(host) > 8_000_000);
        swarm.skep("volume create afterwards");
        eventually(
                "the daemon creates the files that did not fit",
                () -> host.run("ls", state + "/docker.sock", state + "/ssh/address")
                                .status()
                        == 0);
        host.skepd().kill();
        host.skepd().start();
        assertThat(swarm.skep("volume ls -q")).contains("afterwards");
        assertThat(swarm.skep("service ls -q")).isBlank();
    }

    /** Waits for a full disk, and requests ever smaller changes that would take all space of the Raft log. */
    private static void useUpLogSpace(VirtualHost host) {
        eventually("the logs have filled the disk", () -> isFull(host));
        for (int size = 400_000; size > 0; size /= 8) {
            String content = "x".repeat(size);
            Result result;
            do {
                result = host.skepd()
                        .shell()
                        .run("config create " + UUID.randomUUID() + " -", content, SwarmFixture.TIMEOUT);
            } while (result.status() == 0);
            assertThat(result.err()).contains("No space left");
        }
    }

    private static boolean isFull(VirtualHost host) {
        return freeBytes(host) < 16_384;
    }

    private static long freeBytes(VirtualHost host) {
        return Long.parseLong(host.run(
                        "df",
                        "-B1",
                        "--output=avail",
                        host.home().resolve("state").toString())
                .lines()
                .get(1)
                .strip());
    }

    /** Counts session leaders, because the subshells of a task have the same arguments. */
    private static long countWriters(VirtualHost host) {
        return host.run("ps", "-eo", "stat,args").lines().stream()
                .filter(line -> line.matches("\\S*s\\S* +sh -c head .*"))
                .count();
    }
}
