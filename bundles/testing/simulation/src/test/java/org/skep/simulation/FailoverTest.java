package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.alert.Condition;
import org.skep.api.runtime.TaskMount;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;
import org.skep.simulation.host.DataObserver;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;
import org.skep.volumes.backup.VolumeConditions;

/** Examples of the policy {@code restore}, for a service with two volumes on host1. */
@Tag("slow")
class FailoverTest extends StackFixture implements DataObserver {
    private static final String BACKUP = "backup: {target: offsite, schedule: '* * * * *', keep: {last: 1}}";
    private static final String RESTORE = "relocate: restore, restore-after: 1m, " + BACKUP;

    /** Runs when a node has installed a snapshot, before the leader receives the result. */
    private Runnable afterInstall = () -> {};

    FailoverTest() throws IOException {
        super(3);
        world.hosts.forEach(host -> host.dataObserver = this);
    }

    @Override
    public void mounted(Container container, TaskMount mount, Data data) {}

    @Override
    public void restored(String volume, Data data) {
        Runnable once = afterInstall;
        afterInstall = () -> {};
        once.run();
    }

    private Clients.Result deployWith(String dataKeys, String logKeys) {
        return world.run(Clients.ADMIN, DEPLOY, """
                services:
                  db: {image: db, volumes: ['data:/data', 'log:/log']}
                volumes:
                  data: {x-skep: {%s}}
                  log: {x-skep: {%s}}
                """.formatted(dataKeys, logKeys));
    }

    /** The write "saved" is in the snapshots, and the write "recent" is not. */
    private void startWith(String dataKeys, String logKeys) {
        world.hosts.stream().skip(1).forEach(host -> run("node update --availability pause " + host.name));
        assertThat(deployWith(dataKeys, logKeys).succeeded()).isTrue();
        world.time.advance(10);
        world.hosts.stream().skip(1).forEach(host -> run("node update --availability active " + host.name));
        write(first, "saved");
        world.time.advance(65);
        write(first, "recent");
    }

    private static void write(Host host, String text) {
        List.of("app_data", "app_log")
                .forEach(volume -> host.write(volume, host.open(volume).with(text)));
    }

    private void assertRunsOn(Host host, String... writes) {
        assertThat(hostsOf("db")).as(String.join("\n", world.log)).containsExactly(host.name);
        assertThat(List.of("app_data", "app_log"))
                .allSatisfy(volume -> assertThat(host.open(volume).writes()).containsExactly(writes));
    }

    private void cutPower(int seconds) {
        first.powerOff(/* orderly= */ false);
        world.time.advance(seconds);
    }

    private List<Condition> conditions() {
        return new VolumeConditions(world::view, world.time::now).conditions();
    }

    @Test
    void restoresTheWholeGroupAfterTheDelay() {
        startWith(RESTORE, BACKUP);
        assertThat(run("volume data app_db")).containsPattern("restores after 1m0s and loses \\d+s");
        assertThat(conditions()).isEmpty();

        cutPower(55);
        assertThat(hostsOf("db")).isEmpty();
        world.time.advance(50);

        assertRunsOn(second, "saved");
        assertThat(conditions())
                .hasSize(2)
                .allSatisfy(alert -> assertThat(alert.summary())
                        .contains("lacks the writes on node host1 after", "--use-node host1"));
    }

    @Test
    void hostThatWasCutOffServesOnlyAfterACommand() {
        startWith(RESTORE, RESTORE);
        first.setPartitioned(true);
        world.time.advance(120);
        write(second, "new");
        first.setPartitioned(false);
        world.time.advance(120);
        assertRunsOn(second, "saved", "new");

        second.powerOff(/* orderly= */ false);
        world.time.advance(120);
        assertRunsOn(world.hosts.get(2), "saved", "new");

        run("service scale -d app_db=0");
        world.time.advance(20);
        run("volume update app_data --use-node host1");
        run("volume update app_log --use-node host1");
        run("service scale -d app_db=1");
        world.time.advance(20);
        assertRunsOn(first, "saved", "recent");
        assertThat(conditions()).extracting(Condition::type).doesNotContain("volume-restored");
    }

    @Test
    void noOtherTaskStartsOnTheOldCopy() {
        startWith(RESTORE, RESTORE);
        cutPower(120);
        first.startDaemon();
        run("service create -d --no-resolve-image --name agent --mode global --mount src=app_data,dst=/data agent");
        world.time.advance(30);

        assertThat(world.working("agent"))
                .extracting(container -> container.host.name)
                .containsExactlyInAnyOrder("host2", "host3");
        assertThat(reasons()).contains("old copy of volume app_data", "--use-node host1");
        assertFails("volume backup app_data", "volume update app_data --use-node NODE");
    }

    @Test
    void alertOffersTheOldCopyOnlyWhileANodeHasThatCopy() {
        startWith(RESTORE, RESTORE);
        cutPower(120);
        run("node rm --force host1");

        assertThat(conditions())
                .filteredOn(alert -> alert.type().equals("volume-restored"))
                .hasSize(2)
                .allSatisfy(alert -> assertThat(alert.summary()).doesNotContain("old copy", "--use-node"));
    }

    @Test
    void limitedUserCannotEndTheConsistentSnapshots() {
        startWith(RESTORE, BACKUP);
        String file = "services: {db: {image: db, volumes: ['data:/data']}}\nvolumes: {data: {x-skep: {%s}}}"
                .formatted(BACKUP.replace("target:", "mode: live, target:"));

        assertThat(world.run(Clients.LIMITED, DEPLOY, file).output())
                .contains("limited to stacks cannot set the mode live");
    }

    @Test
    void newLeaderCountsTheTimeAnew() {
        startWith(RESTORE, RESTORE);
        cutPower(55);
        world.manager.electLeader();
        world.time.advance(55);
        first.startDaemon();
        world.time.advance(120);

        assertRunsOn(first, "saved", "recent");
    }

    @Test
    void newLeaderContinuesTheRestore() {
        startWith(RESTORE, RESTORE);
        afterInstall = () -> {
            world.manager.electLeader();
            world.time.after(
                    30,
                    () -> world.require(!hostsOf("db").isEmpty(), "the restore continues without a new delay", "db"));
        };
        cutPower(180);

        assertRunsOn(second, "saved");
    }

    @Test
    void returnOfTheHostCancelsTheRestore() {
        startWith(RESTORE, RESTORE);
        afterInstall = () -> {
            first.startDaemon();
            world.time.advance(10);
        };
        cutPower(180);

        assertRunsOn(first, "saved", "recent");
        assertThat(second.read("app_data")).isEmpty();
    }

    @Test
    void triesAnotherNodeWithoutOverwritingItsData() {
        startWith(RESTORE, RESTORE);
        second.write("app_log", second.open("app_log").with("foreign"));
        cutPower(150);

        assertRunsOn(world.hosts.get(2), "saved");
        assertThat(second.open("app_log").writes()).containsExactly("foreign");
    }

    @Test
    void waitsIfTheSnapshotsWereOld() {
        startWith(RESTORE, RESTORE);
        world.requests.repository.failingVolumes.add("app_log");
        world.time.advance(150);
        cutPower(300);

        assertThat(hostsOf("db")).isEmpty();
        assertThat(run("volume data app_db")).contains("older than two intervals");
        assertThat(conditions()).extracting(Condition::type).containsOnly("volume-restore-unavailable");
    }

    @Test
    void usesOneMomentIfTheLastBackupOfAVolumeFailed() {
        startWith(RESTORE.replace("* * * * *", "*/5 * * * *"), RESTORE.replace("* * * * *", "*/5 * * * *"));
        world.time.advance(300);
        world.requests.repository.failingVolumes.add("app_log");
        write(first, "partly saved");
        world.time.advance(300);
        cutPower(120);

        assertRunsOn(second, "saved", "recent");
    }

    @Test
    void waitsDuringARebootOrAnUpgrade() {
        startWith(RESTORE, RESTORE);
        world.manager.store.write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder();
            cluster.getUpgradeBuilder()
                    .addRestarting(first.nodeId)
                    .getToBuilder()
                    .setVersion("2");
            tx.update(cluster.build());
        });
        first.powerOff(/* orderly= */ false);
        world.time.advance(400);
        first.startDaemon();
        world.manager.store.write(tx ->
                tx.update(tx.cluster().orElseThrow().toBuilder().clearUpgrade().build()));
        world.time.advance(70);
        assertRunsOn(first, "saved", "recent");

        world.manager.store.write(tx -> {
            Node.Builder node = tx.nodes().get(first.nodeId).orElseThrow().toBuilder();
            node.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN).setKeepVolumes(true);
            tx.update(node.build());
        });
        cutPower(300);
        assertThat(hostsOf("db")).isEmpty();
    }

    @Test
    void policyWaitOfAnotherVolumePreventsTheRestore() {
        startWith(RESTORE, "relocate: wait, " + BACKUP);
        assertThat(run("volume data app_db")).contains("volume app_log has the policy wait");
        cutPower(300);

        assertThat(hostsOf("db")).isEmpty();
    }

    @Test
    void drainMovesTheCurrentData() {
        startWith(RESTORE, RESTORE);
        run("node drain host1");
        world.time.advance(30);

        assertRunsOn(world.working("app_db").get(0).host, "saved", "recent");
        assertThat(hostsOf("db")).doesNotContain("host1");
    }

    @Test
    void requiresConsistentScheduledBackups() {
        assertThat(deployWith("relocate: restore", BACKUP).output())
                .contains("requires a backup schedule for volume app_data");
        assertThat(deployWith(RESTORE.replace("target:", "mode: live, target:"), BACKUP)
                        .output())
                .contains("backup mode live");
        assertThat(deployWith("restore-after: 1m", BACKUP).output()).contains("requires the policy restore");
        assertThat(world.services()).isEmpty();

        startWith(BACKUP, "relocate: copy");
        assertFails("volume update app_log --relocate restore", "requires a backup schedule");
        assertFails("volume update app_data --relocate restore --restore-after 1s", "between 10s and");
        run("volume update app_data --relocate restore");
        assertThat(run("volume data app_db")).contains("requires a backup schedule for volume app_log");
    }
}
