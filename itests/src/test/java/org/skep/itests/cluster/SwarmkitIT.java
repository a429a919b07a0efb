package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Sets up two nodes with SwarmKit's commands, and then scales and updates a service. */
@LongTest
class SwarmkitIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);

    @Test
    void tutorialWorksOnTwoNodes() {
        run(manager, "swarmd -d --state-dir state --listen-control-api api.sock --hostname first >log 2>&1 &");
        eventually("the manager has started", () -> swarmctl("node ls").contains("first"));
        String token =
                swarmctl("cluster inspect default | sed -n 's/ *Worker: //p'").strip();
        assertThat(run(manager, "cat log")).doesNotContain(token);
        run(worker, "swarmd --join-addr " + manager.address() + ":4242 --join-token " + token + " >log 2>&1 &");
        eventually(
                "the worker has joined",
                () -> run(worker, "test -S swarmkitstate/swarmd.sock; cat log").contains("joined"));

        swarmctl("service create --name web --image web:v1 --update-monitor 1s");
        swarmctl("service update web --replicas 2");
        swarmctl("service update web --image web:v2 --update-parallelism 2 --update-delay 4s");
        for (String command : List.of("service inspect web", "task ls")) {
            assertThat(swarmctl(command))
                    .containsPattern("web:v2 +first +Running")
                    .containsPattern("web:v2 +host2 +Running");
        }
        assertWorkerUsesTheVolumesOfItsEngine();
    }

    private void assertWorkerUsesTheVolumesOfItsEngine() {
        String volume = "skep --state-dir swarmkitstate volume ";
        run(
                worker,
                volume + "create --driver local --opt type=nfs --opt o=addr=127.0.0.1,rw --opt device=:/files files");

        assertThat(run(worker, "docker volume inspect files")).contains(":/files");
        assertThat(run(worker, volume + "ls --filter dangling=true")).containsPattern("local +files");
        assertThat(run(worker, volume + "inspect files")).contains("Mountpoint", "\"Scope\": \"local\"");
        assertThat(run(worker, volume + "create --label a=b files 2>&1")).contains("--label");
        assertThat(run(worker, volume + "create 2>&1")).doesNotContain("already exists");
    }

    private String swarmctl(String command) {
        return run(manager, "export SWARM_SOCKET=api.sock; swarmctl " + command);
    }

    private static String run(VirtualHost host, String script) {
        String path = Distribution.unpack().home().resolve("bin") + ":" + System.getenv("PATH");
        return host.run(
                        "env",
                        "-C",
                        host.home().toString(),
                        "PATH=" + path,
                        "SKEPD_OPTS=-XX:TieredStopAtLevel=1",
                        "sh",
                        "-ec",
                        script)
                .expectSuccess();
    }
}
