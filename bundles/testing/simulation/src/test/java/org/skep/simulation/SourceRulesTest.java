package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.DataRow;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;
import org.skep.simulation.host.Host;

/** The five rules of the volume guide, on three hosts. A task that writes to {@code /data} must find the newest data. */
@Tag("slow")
class SourceRulesTest extends StackFixture {
    private static final String PATH = "/srv/db";
    private static final String BIND = "volumes: ['/srv/db:/data']";
    private static final String FILES = "volumes: ['/srv/db:/files']";

    private final Host third = world.hosts.get(2);

    SourceRulesTest() throws IOException {
        super(3);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, true", "false, false"})
    void taskWaitsForAnUnmountedDisk(boolean leavesDirectory, boolean createsPath) {
        first.open(PATH);
        start(db(
                "db",
                "volumes: [{type: bind, source: /srv/db, target: /data, bind: {create_host_path: " + createsPath
                        + "}}]"));

        rebootWithoutDisk(first, leavesDirectory);

        assertThat(hostsOf("db")).isEmpty();
        assertThat(first.read(PATH).isPresent()).isEqualTo(leavesDirectory);
        assertThat(reasons())
                .contains("bind mount /srv/db has disappeared on node host1", "mount the file system at /srv");
        first.mountDisk();
        world.time.advance(15);
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @Test
    void nodeRejectsATaskWhoseDiskDisappearsAfterTheAssignment() {
        first.stopSeconds = 8;
        start(db("db", BIND));
        run("service update -d --force app_db");
        world.time.advance(4);

        first.unmountDisk(/* leavesDirectories= */ true);
        world.time.advance(30);

        assertThat(hostsOf("db")).isEmpty();
        assertThat(world.view().tasks().all())
                .anyMatch(task -> task.getStatus().getErr().contains("has disappeared on this node"));
    }

    @Test
    void directoryThatATaskHasEmptiedStaysInUse() {
        start(db("db", "volumes: ['/srv/db:/spool']"));
        first.write(PATH, new Data(first.open(PATH).origin(), List.of()));

        run("service update --force app_db");

        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void directoryOnAnotherHostCountsOnlyAfterUseNode(boolean hasOldFiles) {
        world.hosts.forEach(host -> host.open(PATH));
        start(db("db", BIND));
        if (hasOldFiles) {
            second.write(PATH, second.open(PATH).with("old"));
        }

        assertThat(run("node drain --dry-run host1")).contains("can block the drain", "bind mount /srv/db");
        assertFails("node drain --wait host1", "bind mount /srv/db", "--use-node", "--relocate empty", "--force");
        assertThat(hostsOf("db")).containsExactly("host1");
        fail(first);
        assertThat(hostsOf("db")).isEmpty();
        assertThat(reasons()).contains("bind mount /srv/db is on node host1", "volume update /srv/db --use-node NODE");
        assertFails("volume update /srv/db --use-node host3", "node host3 has no data");

        second.write(PATH, first.open(PATH));
        run("volume update /srv/db/ --use-node host2");
        world.time.advance(10);
        assertThat(hostsOf("db")).containsExactly("host2");
    }

    @Test
    void drainNamesAllPathsThatMustMoveTogether() {
        start(db("db", "volumes: ['/srv/db:/files', '/srv/logs:/logs']"));

        assertThat(run("node drain --dry-run host1")).contains("/srv/db and bind mount /srv/logs", "for each path");
    }

    @Test
    void startEmptyAvoidsOldFiles() {
        start(db("db", FILES));
        second.write(PATH, second.open(PATH).with("old"));
        assertFails("volume update /srv/db --start-empty", "in use", "app_db.1");
        fail(first);

        run("volume update /srv/db --start-empty");
        world.time.advance(10);

        assertThat(hostsOf("db")).containsExactly("host3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", PATH})
    void servicesThatShareASourceGetOneNode(String source) {
        String mount = "volumes: ['" + source + ":/files%s']";

        deploy(db("app", mount.formatted(""))
                + db("reader", mount.formatted(":ro") + ", deploy: {replicas: 2}")
                + db("worker", mount.formatted("") + ", " + on("host3")));
        world.time.advance(10);

        assertThat(Stream.of("app", "reader", "worker").flatMap(name -> hostsOf(name).stream()))
                .containsExactly("host3", "host3", "host3", "host3");
    }

    @Test
    void groupExtendsThroughSecondSourceAndFindsTheFilesOfAllMembers() {
        third.write("/etc/proxy.conf", third.open("/etc/proxy.conf").with("settings"));

        deploy(db("a", "volumes: ['data:/files']")
                + db("b", "volumes: ['data:/files', '/srv/db:/more']")
                + db("c", "volumes: ['/srv/db:/more:ro', '/etc/proxy.conf:/conf:ro']"));
        world.time.advance(10);

        assertThat(Stream.of("a", "b", "c").flatMap(name -> hostsOf(name).stream()))
                .containsExactly("host3", "host3", "host3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", PATH})
    void addedReplicasRunOnTheNodeWithTheData(String source) {
        start(db("db", "volumes: ['" + source + ":/files']"));

        run("service scale app_db=3");

        assertThat(hostsOf("db")).containsExactly("host1", "host1", "host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", PATH})
    void serviceThatStartsWithSeveralReplicasSpreadsAndFailsOver(String source) {
        deploy(db("web", "volumes: ['" + source + ":/log'], deploy: {replicas: 3}")
                + db("agent", "volumes: ['" + source + ":/log:ro'], deploy: {mode: global}"));
        world.time.advance(10);
        assertThat(hostsOf("web")).containsExactly("host1", "host2", "host3");

        fail(first);

        assertThat(hostsOf("web")).hasSize(3).doesNotContain("host1");
    }

    @Test
    void unmountedDiskOnlyExcludesTheNodeOfASeparateSource() {
        deploy(db("web", FILES + ", deploy: {replicas: 3}"));
        world.time.advance(10);

        rebootWithoutDisk(first, false);

        assertThat(hostsOf("web")).hasSize(3).doesNotContain("host1");
        assertThat(first.read(PATH)).isEmpty();
    }

    @Test
    void lastReplicaOfASeparateSourceWaitsForItsData() {
        deploy(db("web", FILES + ", deploy: {replicas: 3}"));
        world.time.advance(10);
        run("service scale app_web=1");

        fail(world.working("app_web").get(0).host);

        assertThat(hostsOf("web")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"':ro', 'replicas: 3', 3", "'', 'mode: global', 1"})
    void providedPathIsNotCreatedOnOtherHosts(String access, String mode, int tasks) {
        second.write("/srv/app.conf", second.open("/srv/app.conf").with("settings"));

        deploy(db("web", "volumes: ['/srv/app.conf:/conf" + access + "'], deploy: {" + mode + "}"));
        world.time.advance(10);
        assertThat(hostsOf("web")).hasSize(tasks).containsOnly("host2");
        fail(second);

        assertThat(hostsOf("web")).isEmpty();
        assertThat(reasons()).contains("the source of bind mount /srv/app.conf");
        assertThat(Stream.of(first, third))
                .allMatch(host -> host.read("/srv/app.conf").isEmpty());
    }

    @Test
    void readerOfAPathThatNoHostHasFailsOver() {
        start(db("db", "volumes: ['/srv/optional:/conf:ro']"));

        fail(first);

        assertThat(hostsOf("db")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", PATH})
    void servicesWithConflictingConstraintsGetTheirOwnRecords(String source) {
        String name = source.equals(PATH) ? PATH : "app_data";
        String mount = "volumes: ['" + source + ":/files']";
        String cluster = db("db1", mount + ", " + on("host1")) + db("db2", mount + ", " + on("host2"));
        deploy(cluster);
        deploy(cluster + db("db3", mount + ", " + on("host3")) + db("late", mount));
        world.time.advance(10);

        assertThat(Stream.of("db1", "db2", "db3").flatMap(service -> hostsOf(service).stream()))
                .containsExactly("host1", "host2", "host3");
        assertThat(reasons()).contains("volume update " + name + " --service app_late --use-node NODE");
        assertFails("volume update " + name + " --use-node host2", "--service");

        world.observed.reset();
        run("volume update " + name + " --service app_late --use-node host2");
        world.time.advance(10);
        assertThat(hostsOf("late")).containsExactly("host2");
        assertThat(world.observed.interrupted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", PATH})
    void constraintsDoNotChangeTheRecord(String source) {
        String mount = "volumes: ['" + source + ":/files']";
        start(db("db", mount));
        second.write(PATH, second.open(PATH).with("old"));

        deploy(db("db", mount) + db("worker", mount + ", " + on("host2")));
        world.time.advance(20);
        assertThat(hostsOf("worker")).isEmpty();
        assertThat(reasons()).contains("is on node host1");

        run("volume update " + (source.equals(PATH) ? PATH : "app_data") + " --service app_worker --start-empty");
        world.time.advance(10);
        assertThat(hostsOf("worker")).containsExactly("host2");
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @Test
    void rejectedFirstTaskLeavesNoRecord() {
        deploy("  db: {image: 'db:missing', " + BIND + ", " + on("host1") + "}");
        world.time.advance(20);

        deploy(db("db", BIND + ", " + on("host2")));
        world.time.advance(30);

        assertThat(hostsOf("db")).containsExactly("host2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newStackStartsAfreshOnlyIfTheDirectoryWasDeleted(boolean deleted) {
        start(db("db", FILES));
        run("stack rm app");
        world.time.advance(2);
        if (deleted) {
            first.directories.remove(PATH);
        } else {
            first.unmountDisk(/* leavesDirectories= */ false);
        }

        deploy(db("db", FILES));
        world.time.advance(10);

        assertThat(hostsOf("db")).hasSize(deleted ? 1 : 0);
    }

    @Test
    void recordOfADeletedDirectoryIsRemovedAfterItsServices() {
        start(db("db", FILES));
        assertThat(world.run("volume update " + HostPaths.id(PATH) + " --relocate wait")
                        .succeeded())
                .isFalse();
        run("stack rm app");
        world.time.advance(60);
        assertThat(world.view().volumes().get(HostPaths.id(PATH))).isPresent();

        first.directories.remove(PATH);
        world.time.advance(200);

        assertThat(world.view().volumes().get(HostPaths.id(PATH))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", PATH})
    void groupWithThePolicyEmptyFailsOverTogether(String source) {
        String mount = "volumes: ['" + source + ":/files']";
        start(db("db", mount) + db("worker", mount));
        run("volume update " + (source.equals(PATH) ? PATH : "app_data") + " --relocate empty");

        fail(first);

        assertThat(hostsOf("db")).hasSize(1).isEqualTo(hostsOf("worker"));
    }

    @Test
    void mistypedLabelIsRefused() {
        start(db("db", BIND));

        assertFails("service update --label-add skep.bind.relocate=emtpy app_db", "emtpy", "skep.bind.relocate=empty");
    }

    @Test
    void hostThatJoinsAgainKeepsItsPath() {
        start(db("db", BIND));

        new Faults(world).rejoin(first, /* removesOldNode= */ true);
        first.startDaemon();
        world.time.advance(60);

        assertThat(hostsOf("db")).containsExactly("host1");
    }

    private void rebootWithoutDisk(Host host, boolean leavesDirectory) {
        host.powerOff(/* orderly= */ true);
        host.unmountDisk(leavesDirectory);
        host.startDaemon();
        world.time.advance(40);
    }

    @Test
    void anonymousVolumeWithDataIsNotRenewedForALaterImageWithFiles() {
        deploy("  db: {image: 'cache:good'}");
        String volume = Container.source(world.working("app_db").get(0).mounts().get(0));

        run("service update --no-resolve-image --image cache:filled app_db");
        run("service update --force app_db");

        assertThat(Container.source(world.working("app_db").get(0).mounts().get(0)))
                .isEqualTo(volume);
    }

    @Test
    void readerWaitsInsteadOfReadingAnEmptyVolume() {
        String db = db("db", "volumes: ['data:/files'], " + on("host1"));
        deploy(db);

        deploy(db + db("backup", "volumes: ['data:/files:ro'], " + on("host2")));
        world.time.advance(10);

        assertThat(hostsOf("backup")).isEmpty();
        assertThat(row("backup").getUpdate()).isEqualTo(DataRow.Result.WAITS);
        run("volume update app_data --service app_backup --start-empty");
        world.time.advance(10);
        assertThat(hostsOf("backup")).containsExactly("host2");
        assertThat(row("backup").getNodesList()).containsExactly("host2");
        assertThat(row("backup").getSeparate()).isTrue();
    }

    @Test
    void tableReportsADeletedVolume() {
        start(db("db", "volumes: ['data:/files']"));
        run("service scale app_db=0");

        first.volumes.remove("app_data");

        assertThat(row("db").getUpdate()).isEqualTo(DataRow.Result.WAITS);
        assertThat(row("db").getRemedy()).contains("deleted", "--start-empty");
    }

    @Test
    void tableReportsThatAReplicaCannotStayOnItsNode() {
        deploy("  an: {image: 'cache:good'}\n"
                + db(
                        "web",
                        "volumes: ['data:/files'], deploy: {replicas: 2,"
                                + " placement: {max_replicas_per_node: 1}, update_config: {order: start-first}}"));
        assertThat(row("an").getUpdate()).isEqualTo(DataRow.Result.KEEPS);
        assertThat(row("web").getUpdate()).isEqualTo(DataRow.Result.STARTS_EMPTY);

        run("node update --availability pause " + hostsOf("an").get(0));

        assertThat(row("an").getUpdate()).isEqualTo(DataRow.Result.STARTS_EMPTY);
    }

    @ParameterizedTest
    @CsvSource({
        "--update-order start-first, update order stop-first",
        "--rollback-order start-first, rollback order stop-first",
        "--update-canary 1, --update-canary 0"
    })
    void tableReportsEachSettingThatRunsTwoTasksOfAReplica(String flag, String remedy) {
        deploy(db("db", "volumes: ['/srv/db:/files']"));
        run("service update -d " + flag + " app_db");
        run("service create -d --no-resolve-image --name app_cache " + flag + " cache:good");
        world.time.advance(20);

        assertThat(row("db").getUpdate()).isEqualTo(DataRow.Result.TWO_WRITERS);
        assertThat(row("cache").getUpdate()).isEqualTo(DataRow.Result.STARTS_EMPTY);
        assertThat(List.of(row("db"), row("cache")))
                .allSatisfy(row -> assertThat(row.getRemedy()).contains(remedy));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicas: 1", "replicas: 2", "mode: global"})
    void tableReportsAWaitForARestore(String mode) {
        deploy(db("db", "volumes: ['data:/files'], deploy: {" + mode + "}"));
        Volume.Builder volume = world.view().volumes().named("app_data").orElseThrow().toBuilder();
        volume.getPendingRestoreBuilder().setObstacle("the backup lacks the volume");
        world.manager.store.write(tx -> tx.update(volume.build()));

        assertThat(row("db").getUpdate()).isEqualTo(DataRow.Result.WAITS);
        assertThat(row("db").getRemedy()).contains("restore of volume app_data: the backup lacks the volume");
    }

    @Test
    void tableKnowsTheVolumeOfASlotBeforeItsFirstTask() {
        run(
                "service create -d --no-resolve-image --name app_db --replicas 0 --mount src=data-{{.Task.Slot}},dst=/files db");

        assertThat(row("db").getSource()).isEqualTo("data-1");
        assertThat(row("db").getDrain()).isEqualTo(DataRow.Result.MOVES);
    }

    @Test
    void drainPlanNamesTheAnonymousVolumeThatStaysBehind() {
        start("  db: {image: 'cache:good'}");

        assertThat(run("node drain --dry-run host1"))
                .contains("leaves the data of the anonymous volume at /image/volume");
    }

    @Test
    void tableHasARowForAFileThatKeepsATaskOnItsNode() {
        world.hosts.forEach(host -> host.open("/srv/html"));
        second.write("/srv/app.conf", second.open("/srv/app.conf").with("settings"));

        deploy(db("web", "volumes: ['/srv/app.conf:/conf:ro', '/srv/html:/html:ro']"));

        assertThat(row("web").getSource()).isEqualTo("/srv/app.conf");
        assertThat(row("web").getDrain()).isEqualTo(DataRow.Result.BLOCKS);
        assertThat(row("web").getRemedy()).contains("copy the path");
    }

    @Test
    void replicaWaitsForConnectingNodesInsteadOfSharingACopy() {
        run("node update --availability pause host3");
        deploy(db("web", FILES + ", deploy: {replicas: 2}"));
        run("node update --availability active host3");
        third.setPartitioned(true);
        world.manager.electLeader();
        world.time.advance(1);

        run("node drain --force -d host1");
        world.time.advance(7);
        third.setPartitioned(false);
        world.time.advance(30);

        assertThat(hostsOf("web")).containsExactly("host2", "host3");
    }

    @Test
    void taskWithThePolicyEmptyKeepsItsNewNodeInAnUpdate() {
        start(db("db", FILES) + db("cache", FILES + ", deploy: {labels: [skep.bind.relocate=empty]}"));
        fail(first);
        first.startDaemon();
        world.time.advance(40);
        List<String> before = hostsOf("cache");

        run("service update --force app_cache");

        assertThat(hostsOf("cache")).hasSize(1).doesNotContain("host1").isEqualTo(before);
    }
}
