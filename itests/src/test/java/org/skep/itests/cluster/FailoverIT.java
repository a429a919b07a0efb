package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.RSYNC;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** The policy {@code restore} for a service with two volumes, whose host keeps running during a partition. */
@Requires({RESTIC, RSYNC})
class FailoverIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2);

    private static final List<String> VOLUMES = List.of("data", "journal");

    /** Appends the name of its node to both volumes, so they differ by at most one line at any moment. */
    private static final String WRITER =
            "while echo $NODE >>data/lines && echo $NODE >>journal/lines; do sleep 0.1; done";

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);
    private SwarmFixture swarm;

    @Test
    void restoresBothVolumesElsewhereAndKeepsTheOldCopy() throws IOException {
        createServiceOnWorker();
        int beforeBackup = awaitWrites(worker);
        Instant backupStart = Instant.now();
        swarm.skep("swarm backup --target shared");
        Instant backupEnd = Instant.now();
        eventually(
                "both volumes can be restored",
                () -> swarm.skep("volume data")
                                .lines()
                                .filter(row -> row.contains("restores after 10s"))
                                .count()
                        == 2);
        int beforePartition = awaitWrites(worker);

        hosts.partition(List.of(worker));
        swarm.awaitRunning("db", 1, worker);
        awaitWrites(manager);
        int restored = countLines(manager, "journal", worker);
        assertThat(restored).isBetween(beforeBackup, beforePartition - 1);
        assertThat(countLines(manager, "data", worker)).isBetween(restored, restored + 1);
        VOLUMES.forEach(volume -> assertAlert(volume, backupStart, backupEnd));
        awaitWrites(worker);

        hosts.heal();
        swarm.awaitHealthy();
        eventually("the old task has stopped", () -> SwarmFixture.countProcesses(worker, "sh -c " + WRITER) == 0);
        int inOldCopy = countLines(worker, "journal", worker);
        assertOldCopyDoesNotServe();
        assertThat(countLines(worker, "journal", worker)).isEqualTo(inOldCopy);

        // A task requires both volumes on one node, and each command changes only one volume.
        swarm.skep("service scale db=0");
        VOLUMES.forEach(volume -> swarm.skep("volume update " + volume + " --use-node host2"));
        swarm.skep("service scale -d db=1");
        swarm.awaitRunning("db", 1, manager);
        assertThat(awaitWrites(worker)).isGreaterThan(inOldCopy);
        VOLUMES.forEach(
                volume -> assertThat(countLines(worker, volume, manager)).isZero());
    }

    private void createServiceOnWorker() throws IOException {
        swarm = SwarmFixture.of(List.of(manager), List.of(worker));
        swarm.createSecret("password", "hunter2");
        swarm.skep("backup-target create shared --password-secret password --repository "
                + Files.createDirectory(manager.home().resolve("backups")));
        swarm.skep("node update --availability pause host1");
        swarm.skep("service create -q --name db --update-monitor 100ms --env NODE={{.Node.Hostname}}"
                + " --mount src=data,dst=/data --mount src=journal,dst=/journal none sh -c '" + WRITER + "'");
        swarm.skep("node update --availability active host1");
        swarm.skep("backup schedule '0 0 1 1 *' --target shared");
        for (String volume : VOLUMES) {
            swarm.skep("volume update " + volume + " --relocate restore --restore-after 10s");
        }
    }

    private void assertAlert(String volume, Instant backupStart, Instant backupEnd) {
        Pattern alert = Pattern.compile(
                "volume-restored/" + volume + " .* lacks the writes on node host2 after (\\S+)\\. .* down at (\\S+), ");
        eventually("an alert names the period that " + volume + " lacks", () -> {
            String alerts = swarm.skep("alert ls --no-trunc");
            Matcher period = alert.matcher(alerts);
            assertThat(period.find()).as(alerts).isTrue();
            assertThat(Instant.parse(period.group(1)))
                    .isBetween(backupStart.truncatedTo(ChronoUnit.SECONDS), backupEnd);
            assertThat(Instant.parse(period.group(2)))
                    .isBetween(backupEnd.truncatedTo(ChronoUnit.SECONDS), Instant.now());
            return true;
        });
    }

    /** The task waits, although only the node with the old copy satisfies its constraint. */
    private void assertOldCopyDoesNotServe() {
        swarm.skep("service scale db=0");
        swarm.skep("service update -d --constraint-add node.role==worker --replicas 1 db");
        eventually("the task waits for its data", () -> {
            assertThat(swarm.skep("service ps --no-trunc --filter desired-state=running db"))
                    .contains("Pending", "volume", "host1");
            return true;
        });
    }

    /** Waits until a task appends further lines on a host, and returns the number of that host's lines. */
    private static int awaitWrites(VirtualHost host) {
        int before = countLines(host, "journal", host);
        eventually("a task writes on " + host, () -> countLines(host, "journal", host) > before + 1);
        return countLines(host, "journal", host);
    }

    private static int countLines(VirtualHost host, String volume, VirtualHost writer) {
        Path file = host.home().resolve("state/volumes/" + volume + "/_data/lines");
        return (int) host.run("cat", file.toString())
                .expectSuccess()
                .lines()
                .filter(writer.name()::equals)
                .count();
    }
}
