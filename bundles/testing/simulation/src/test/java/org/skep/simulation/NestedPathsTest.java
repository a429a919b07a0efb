package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.volume.DataRow;

/** Services that mount a parent or a subdirectory of a recorded host path, on three hosts. */
@Tag("slow")
class NestedPathsTest extends StackFixture {
    NestedPathsTest() throws IOException {
        super(3);
    }

    private static String mount(String path) {
        return "volumes: ['" + path + ":/files']";
    }

    private static String read(String path) {
        return "volumes: ['" + path + ":/files:ro']";
    }

    @ParameterizedTest
    @CsvSource({"/srv/pg/data, /srv/pg", "/srv/pg, /srv/pg/data"})
    void changedMountStaysOnTheRecordedNode(String before, String after) {
        start(db("db", mount(before)));
        run("node update --availability pause host1");

        deploy(db("db", mount(after)));
        world.time.advance(20);

        assertThat(hostsOf("db")).doesNotContain("host2", "host3");
        run("node update --availability active host1");
        world.time.advance(20);
        assertThat(hostsOf("db")).containsExactly("host1");
        assertThat(row("db").getNodesList()).containsExactly("host1");
    }

    @ParameterizedTest
    @CsvSource({"/srv/pg/data, /srv/pg", "/srv/pg, /srv/pg/data"})
    void laterServiceWaitsForTheRecordOfARemovedService(String before, String after) {
        start(db("db", mount(before)));
        run("service rm app_db");
        fail(first);

        deploy(db("next", mount(after)));
        world.time.advance(20);

        assertThat(hostsOf("next")).isEmpty();
        assertThat(reasons()).contains("bind mount " + after, "host1");
        run("volume update " + after + " --start-empty");
        world.time.advance(10);
        assertThat(hostsOf("next")).hasSize(1);
    }

    @Test
    void membersOfAClusterKeepTheirNodesWhenTheirMountsChange() {
        deploy(db("db1", mount("/srv/pg/data") + ", " + on("host1"))
                + db("db2", mount("/srv/pg/data") + ", " + on("host2")));
        world.time.advance(10);

        deploy(db("db1", mount("/srv/pg") + ", " + on("host1"))
                + db("db2", mount("/srv/pg") + ", " + on("host2"))
                + db("db3", mount("/srv/pg") + ", " + on("host3")));
        world.time.advance(30);

        assertThat(hostsOf("db1")).containsExactly("host1");
        assertThat(hostsOf("db2")).containsExactly("host2");
        assertThat(hostsOf("db3")).containsExactly("host3");
    }

    @Test
    void subdirectoryIsNotCreatedOnAnUnmountedDisk() {
        start(db("db", mount("/srv/pg")));
        run("service rm app_db");
        world.time.advance(10);
        first.unmountDisk(/* leavesDirectories= */ true);

        deploy(db("next", mount("/srv/pg/data")));
        world.time.advance(20);

        assertThat(hostsOf("next")).isEmpty();
        assertThat(reasons()).contains("mount the file system at /srv");
        first.mountDisk();
        world.time.advance(15);
        assertThat(hostsOf("next")).containsExactly("host1");
    }

    @ParameterizedTest
    @CsvSource({"/srv/app, /srv/app/sub, ''", "/srv/app/sub, /srv/app, ''", "/srv/app, /srv/app/sub, :ro"})
    void useNodeDoesNotSplitNestedPaths(String moved, String other, String mode) {
        start(db("db", mount(moved)) + db("other", "volumes: ['" + other + ":/files" + mode + "']"));
        second.write(moved, first.open(moved).with("copy"));
        second.write(other, first.open(other).with("copy"));

        assertFails("volume update " + moved + " --use-node host2", "app_other.1", other, "scale");
        run("service scale app_other=0");
        run("volume update " + moved + " --use-node host2");
        run("service scale -d app_other=1");
        world.time.advance(10);

        assertThat(hostsOf("db")).containsExactly("host2");
        assertThat(hostsOf("other")).isEmpty();
        assertThat(reasons()).contains("volume update " + other + " --use-node NODE");
        assertThat(row("other").getUpdate()).isEqualTo(DataRow.Result.WAITS);
        run("volume update " + other + " --use-node host2");
        world.time.advance(10);
        assertThat(hostsOf("other")).containsExactly("host2");
        run("service update --force app_db");
        assertThat(hostsOf("db")).containsExactly("host2");
    }

    @ParameterizedTest
    @CsvSource({"/srv/app, /srv/app/sub", "/srv/app/sub, /srv/app"})
    void startEmptyGivesUpOnlyTheNamedPath(String named, String other) {
        start(db("db", mount(named)) + db("other", mount(other)));
        fail(first);

        run("volume update " + named + " --start-empty");
        world.time.advance(10);

        assertThat(hostsOf("db")).hasSize(1);
        assertThat(hostsOf("other")).isEmpty();
        run("volume update " + other + " --start-empty");
        world.time.advance(10);
        assertThat(hostsOf("other")).isEqualTo(hostsOf("db"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/srv/site", "/srv/site/html/cache"})
    void laterWriterDoesNotBindTheReadersOfProvidedFiles(String written) {
        world.hosts.forEach(
                host -> host.write("/srv/site/html", host.open("/srv/site/html").with("index")));
        String site = db("site", read("/srv/site/html") + ", deploy: {replicas: 3}");
        deploy(site);
        world.time.advance(10);

        deploy(site + db("writer", mount(written)));
        world.time.advance(10);
        run("service update -d --force app_site");
        world.time.advance(60);

        assertThat(hostsOf("site")).containsExactlyInAnyOrder("host1", "host2", "host3");
    }

    @Test
    void laterWriterJoinsTheReaderOfAnEmptyDirectory() {
        run("node update --availability pause host1");
        String reader = db("reader", read("/srv/app/static"));
        deploy(reader);
        world.time.advance(10);
        run("node update --availability active host1");

        deploy(reader + db("writer", mount("/srv/app")));
        world.time.advance(10);

        assertThat(hostsOf("writer")).hasSize(1).isEqualTo(hostsOf("reader"));
    }

    @ParameterizedTest
    @CsvSource({
        "/srv/media, /srv/media/movies:/files",
        "/srv/media, /srv/media/movies:/files:ro",
        "/srv/media/movies, /srv/media:/files:ro"
    })
    void pathAndItsSubdirectoryGetOneNode(String written, String other) {
        deploy(db("writer", "volumes: ['" + written + ":/files']")
                + db("other", "volumes: ['" + other + "'], " + on("host3")));
        world.time.advance(10);

        assertThat(hostsOf("writer")).containsExactly("host3");
        assertThat(row("other").getFailure()).isEqualTo(DataRow.Result.WAITS);
    }

    @Test
    void readerOfAParentDoesNotJoinServicesWithConflictingConstraints() {
        deploy(db("db1", "volumes: ['/srv/all/1:/files'], " + on("host1"))
                + db("db2", "volumes: ['/srv/all/2:/files'], " + on("host2"))
                + db("backup", "volumes: ['/srv/all:/files:ro']"));
        world.time.advance(10);

        assertThat(Stream.of("db1", "db2", "backup").flatMap(name -> hostsOf(name).stream()))
                .containsExactly("host1", "host2");
        assertThat(reasons()).contains("bind mount /srv/all", "constraint");
    }

    @Test
    void parentWaitsForTheDiskOfItsSubdirectory() {
        first.diskPath = "/srv/pg/data";
        start(db("db", mount("/srv/pg/data")));
        deploy(db("db", mount("/srv/pg")));
        world.time.advance(20);

        first.powerOff(/* orderly= */ true);
        first.unmountDisk(/* leavesDirectories= */ true);
        first.startDaemon();
        world.time.advance(40);

        assertThat(hostsOf("db")).isEmpty();
        assertThat(reasons()).contains("mount the file system at /srv/pg/data");
        first.mountDisk();
        world.time.advance(15);
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @Test
    void nodeChecksTheDiskOfASubdirectoryAfterTheAssignment() {
        first.diskPath = "/srv/pg/data";
        first.stopSeconds = 8;
        start(db("db", mount("/srv/pg/data")));
        deploy(db("db", mount("/srv/pg")));
        world.time.advance(30);
        run("service update -d --force app_db");
        world.time.advance(4);

        first.unmountDisk(/* leavesDirectories= */ true);
        world.time.advance(30);

        assertThat(hostsOf("db")).isEmpty();
        assertThat(world.view().tasks().all())
                .anyMatch(task -> task.getStatus().getErr().contains("has disappeared on this node"));
    }

    @Test
    void replicasStayWithTheRecordOfASubdirectory() {
        start(db("db", mount("/srv/app/data")));

        deploy(db("db", mount("/srv/app") + ", deploy: {replicas: 3}"));
        world.time.advance(60);

        assertThat(hostsOf("db")).containsExactly("host1", "host1", "host1");
    }

    @Test
    void replicasRunWithTheWriterOfTheParent() {
        deploy(db("web", mount("/srv/app/uploads") + ", deploy: {replicas: 3}") + db("worker", mount("/srv/app")));
        world.time.advance(20);

        assertThat(hostsOf("web")).hasSize(3).containsOnly(hostsOf("worker").get(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readerOfAParentDoesNotBindOtherSubdirectories(boolean isRemoved) {
        String db = db("db", mount("/srv/all/a"));
        String backup = db("backup", read("/srv/all"));
        start(db + backup);
        if (isRemoved) {
            run("service rm app_backup");
        }
        second.write("/srv/all/b", second.open("/srv/all/b").with("rows"));

        deploy(db + (isRemoved ? "" : backup) + db("next", mount("/srv/all/b")));
        world.time.advance(20);

        assertThat(hostsOf("next")).containsExactly("host2");
    }

    @Test
    void waitingReaderOfAParentDelaysNoOtherService() {
        String others = db("db1", mount("/srv/all/1") + ", " + on("host1"))
                + db("db2", mount("/srv/all/2") + ", " + on("host2"))
                + db("backup", read("/srv/all"));

        deploy(others + db("db3", mount("/srv/all/3")));
        world.time.advance(20);

        assertThat(hostsOf("db3")).hasSize(1);
    }

    @Test
    void waitForAMissingSubdirectoryNamesTheParentAndTheCommand() {
        start(db("db", mount("/srv/app")));
        first.write("/srv/app", first.open("/srv/app").with("rows"));
        second.write("/srv/app/new", second.open("/srv/app/new").with("rows"));

        deploy(db("db", mount("/srv/app"))
                + db("next", "volumes: [{type: bind, source: /srv/app/new, target: /files}]"));
        world.time.advance(20);

        assertThat(hostsOf("next")).isEmpty();
        assertThat(reasons()).contains("shares files with /srv/app)", "volume update /srv/app/new --use-node NODE");
        run("volume update /srv/app/new --use-node host2");
        world.time.advance(10);
        assertThat(hostsOf("next")).containsExactly("host2");
    }

    @Test
    void startEmptyReleasesASubdirectoryOfAPathThatIsInUse() {
        String db = db("db", mount("/srv/app"));
        start(db);
        fail(first);
        deploy(db + db("next", mount("/srv/app/new")));
        world.time.advance(10);

        run("volume update /srv/app/new --start-empty");
        world.time.advance(10);

        assertThat(hostsOf("next")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/srv/app/uploads", "/srv/app"})
    void readerStaysWithTheDataOfARemovedWriter(String read) {
        world.hosts.forEach(host -> host.open("/srv/app/uploads"));
        world.hosts.forEach(host -> host.open("/srv/app"));
        start(db("db", mount("/srv/app/uploads")) + db("reader", read(read)));
        run("service rm app_db");

        fail(first);

        assertThat(hostsOf("reader")).isEmpty();
        assertThat(row("reader").getNodesList()).containsExactly("host1");
    }

    @Test
    void serviceFailsOverAfterItsMountHasBecomeReadOnly() {
        world.hosts.forEach(
                host -> host.write("/srv/site", host.open("/srv/site").with("index")));
        start(db("db", mount("/srv/site")));
        deploy(db("db", read("/srv/site")));
        world.time.advance(20);

        fail(first);

        assertThat(hostsOf("db")).hasSize(1);
    }

    @Test
    void deletedDirectoryOfARemovedServiceBindsNoParent() {
        start(db("db", mount("/srv/app/data")));
        run("service rm app_db");
        world.time.advance(10);
        first.directories.remove("/srv/app/data");

        deploy(db("next", mount("/srv/app") + ", " + on("host2")));
        world.time.advance(20);

        assertThat(hostsOf("next")).containsExactly("host2");
    }

    @Test
    void subdirectoriesJoinTheRecordOfARemovedWriterUntilACommandEndsThatRecord() {
        start(db("db", mount("/srv/all")));
        run("service rm app_db");
        String kept = db("kept", mount("/srv/all/kept") + ", deploy: {replicas: 2}");
        deploy(kept);
        world.time.advance(20);

        assertThat(hostsOf("kept")).containsExactly("host1", "host1");
        assertThat(row("kept").getRemedy()).contains("shares files with /srv/all");

        run("service rm app_kept");
        run("volume update /srv/all --start-empty");
        deploy(db("logs", mount("/srv/all/logs") + ", deploy: {replicas: 3}"));
        world.time.advance(20);

        assertThat(hostsOf("logs")).containsExactlyInAnyOrder("host1", "host2", "host3");
    }
}
