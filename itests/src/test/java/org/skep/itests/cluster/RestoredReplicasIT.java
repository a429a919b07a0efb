package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Restores services whose tasks would get an empty volume on any other node. */
class RestoredReplicasIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines();

    /** Records the host on which the volume was first used. */
    private static final String TASK = " -q --no-resolve-image --stop-signal KILL -e 'NODE={{.Node.Hostname}}'"
            + " busybox sh -c 'test -s /d/origin || echo $NODE >/d/origin; exec sleep 90032'";

    private final VirtualHost lost = hosts.get(1);
    private final VirtualHost reinstalled = hosts.get(2);
    private final VirtualHost manager = hosts.get(3);
    private final Path repository = manager.home().resolve("backups");

    @Test
    void noTaskStartsOnAnEmptyVolume() throws IOException {
        backUpAndLoseTheData();

        Path password = Files.writeString(manager.home().resolve("password"), "hunter2");
        run(manager, "swarm restore -f -d --nodes 2 --repository " + repository + " --passphrase-file " + password);
        SwarmFixture.join(reinstalled, manager, "worker");

        assertThat(origins("web", 2)).containsExactly("host1", "host1");
        assertThat(origins("agent", 1)).containsExactly("host2");
        String copy = "volume restore NEW --from logs-host1";
        eventually("the task names the remedy", () -> run(manager, "service ps --no-trunc agent")
                .contains(copy));

        run(manager, "volume create logs-host3");
        run(manager, "volume restore -f logs-host3 --from logs-host1 --target offsite --to host3");
        run(manager, "volume update logs-host1 --start-empty");
        assertThat(origins("agent", 2)).containsExactlyInAnyOrder("host1", "host2");
        eventually("the restore is complete", () -> !run(manager, "swarm backup --status")
                .contains("during a restore"));

        String dataNode =
                SwarmFixture.table(manager, "service ps web", "Node").get(0).get(0);
        run(manager, "node update --availability pause " + dataNode);
        run(manager, "service scale -d web=3");
        assertThat(origins("web", 3)).as("a later replica may run on any node").anyMatch(host -> !host.equals("host1"));
    }

    private void backUpAndLoseTheData() throws IOException {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker").launch());
        SwarmFixture swarm = SwarmFixture.of(List.of(lost), List.of());
        hosts.all().forEach(host -> host.skepd().awaitReady());
        swarm.skep("service create --name web --replicas 2 --mount src=uploads,dst=/d" + TASK);
        swarm.joinWorker(reinstalled);
        swarm.awaitHealthy();
        swarm.skep("service create --name agent --mode global --mount 'src=logs-{{.Node.Hostname}},dst=/d'" + TASK);
        swarm.createSecret("password", "hunter2");
        swarm.skep("backup-target create offsite --password-secret password --repository "
                + Files.createDirectory(repository));
        run(lost, "swarm backup --target offsite");

        run(reinstalled, "swarm leave");
        lost.powerOff();
        eventually(
                "the data is deleted",
                () -> reinstalled.engine().docker("volume", "rm", "logs-host2").status() == 0);
    }

    private List<String> origins(String service, int tasks) {
        return SwarmFixture.awaitValue(tasks + " tasks of " + service + " run", () -> Optional.of(
                                SwarmFixture.runningTasks(manager, service).stream()
                                        .map(task -> run(
                                                        manager,
                                                        "task exec " + task.replaceFirst("@.*", "") + " cat /d/origin")
                                                .strip())
                                        .toList())
                        .filter(origins -> origins.size() == tasks))
                .orElseThrow();
    }

    private static String run(VirtualHost host, String line) {
        return host.skepd().shell().run(line, "", Duration.ofMinutes(5)).expectSuccess();
    }
}
