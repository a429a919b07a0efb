package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.Task;
import org.skep.protocol.volume.DataRow;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.VolumeUse;

/** Tests the facts from which a node decides whether an image's volume is part of a source. */
@Tag("slow")
class ImageVolumeRecordsTest extends StackFixture {
    private static final String WRITER = "volumes: ['data:/files/']";
    private static final String READER = "volumes: ['data:/files/:ro']";

    ImageVolumeRecordsTest() throws IOException {
        super(3);
    }

    @Test
    void onlyTheWrittenSubdirectoryOfAPathIsPartOfTheSource() {
        start(db("db", "volumes: ['/srv/app/data:/files/data']"));

        apply(db("db", "volumes: ['/srv/app:/files']"));

        assertThat(task("db").getNestedVolumesList()).containsExactly("/files/data");
    }

    @Test
    void readOnlyMountCountsOnlyWithAWriter() {
        start(db("db", WRITER) + db("reader", READER) + db("site", "volumes: ['/srv/site:/files:ro']"));
        run("service update --force app_site");

        assertThat(task("reader").getWrittenTargetsList()).containsExactly("/files");
        assertThat(task("site").getWrittenTargetsList()).isEmpty();
    }

    @Test
    void sourceRemembersAServiceThatHasNoTasksLeft() {
        start(db("db", WRITER));
        assertThat(task("db").getUsedTargetsList()).isEmpty();
        run("service rm app_db");
        world.time.advance(10);

        apply(db("renamed", WRITER));

        assertThat(task("renamed").getUsedTargetsList()).containsExactly("/files");
    }

    @Test
    void sourceDoesNotCountTheUseByAnotherService() {
        start(db("db", WRITER));

        apply(db("db", WRITER) + db("other", WRITER));

        assertThat(task("other").getUsedTargetsList()).isEmpty();
    }

    @Test
    void volumeThatNoTaskWritesDoesNotCount() {
        start(db("db", READER));

        run("service update --force app_db");

        assertThat(task("db").getWrittenTargetsList()).isEmpty();
    }

    @Test
    void removedWriterStillCounts() {
        start(db("db", WRITER));
        run("service rm app_db");
        world.time.advance(10);

        apply(db("reader", READER));

        assertThat(task("reader").getWrittenTargetsList()).containsExactly("/files");
    }

    @Test
    void storedDirectoryBelongsOnlyToItsSource() {
        start(db("db", WRITER));
        reportStored("db", "/files/data");

        apply(db("db", WRITER) + db("backup", "volumes: ['/srv/own:/files', 'data:/backup:ro']"));

        assertThat(task("backup").getNestedVolumesList()).containsExactly("/backup/data");
    }

    @Test
    void anonymousVolumeOfAnotherTaskDoesNotCoverAStoredDirectory() {
        start(db("db", WRITER));
        reportStored("db", "/files/data");
        reportAnonymous(task("db"), "/files/data");

        run("service update --force app_db");
        world.time.advance(20);

        assertThat(task("db").getNestedVolumesList()).containsExactly("/files/data");
    }

    @Test
    void tableHasTheAnonymousVolumeOfAnOlderReplica() {
        start(db("db", "command: serve"));
        reportAnonymous(task("db"), "/files/data");

        run("service scale app_db=2");

        assertThat(row("db").getType()).isEqualTo(DataRow.Type.ANONYMOUS);
    }

    @Test
    void volumeDoesNotMoveWithoutTheAnonymousVolumeBelowItsMount() {
        // The simulated engine never stores an image's volume in a source.
        start("  db: {image: 'cache:good', volumes: ['data:/image']}\n");

        assertFails("volume move app_data --to host2", "anonymous volume at /image/volume");
        assertThat(run("node drain --dry-run host1")).contains("can block the drain");
        world.run("node update --availability drain host1");
        world.time.advance(60);
        assertThat(hostsOf("db")).containsExactly("host1");

        run("node drain --force host1");
        world.time.advance(120);
        assertThat(hostsOf("db"))
                .as("the ended task still has the anonymous volume")
                .isEmpty();

        run("service scale -d app_db=0");
        world.time.advance(20);
        run("service scale -d app_db=1");
        world.time.advance(120);
        assertThat(hostsOf("db")).hasSize(1).doesNotContain("host1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--image cache:crash",
                "--image cache:crash --restart-condition none",
                "--image db:crash",
                "--image db:crash --mount-rm /image"
            })
    void anonymousVolumeBlocksAMoveWhileNoTaskRuns(String flags) {
        start("  db: {image: 'cache:good', volumes: ['data:/image']}\n");

        run("swarm update --task-history-limit 0");
        run("service update -d --no-resolve-image " + flags + " app_db");
        world.time.advance(120);

        assertFails("volume move app_data --to host2", "anonymous volume at /image/volume");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--image cache:crash", "--image cache:crash --restart-condition none"})
    void tableHasTheAnonymousVolumeWhileNoTaskRuns(String flags) {
        start("  db: {image: 'cache:good'}\n");

        run("swarm update --task-history-limit 0");
        run("service update -d --no-resolve-image " + flags + " app_db");
        world.time.advance(120);

        assertThat(row("db").getNodesList()).containsExactly("host1");
    }

    @Test
    void namedVolumeThatReplacesAnAnonymousVolumeMoves() {
        start("  db: {image: 'cache:good'}\n");

        apply(db("db", "volumes: ['data:/image/volume']"));

        assertThat(row("db").getDrain()).isEqualTo(DataRow.Result.MOVES);
    }

    @Test
    void volumeDoesNotMoveUntilItsTaskHasReportedItsAnonymousVolumes() {
        start(db("db", WRITER));
        Task.Builder unreported = task("db").toBuilder();
        unreported.getStatusBuilder().clearReportsAnonymousVolumes();
        world.manager.store.write(tx -> tx.update(unreported.build()));

        assertFails("volume move app_data --to host2", "has not reported");
    }

    @Test
    void pathThatIsCreatedAgainHasNoStoredDirectory() {
        String service = db("db", "volumes: ['/srv/app:/files'], " + on("host1"));
        start(service);
        reportStored("db", "/files/data");
        run("stack rm app");
        world.time.advance(2);
        first.directories.remove("/srv/app");

        apply(service);

        assertThat(task("db").getNestedVolumesList()).isEmpty();
    }

    /** The simulated engine stores no volume in a source, so this method replaces the report of the node. */
    private void reportStored(String service, String target) {
        Task.Builder task = task(service).toBuilder();
        task.getStatusBuilder().addNestedVolumes(target);
        world.manager.store.write(tx -> new SourceRecords(tx).start(task.build()));
    }

    private void reportAnonymous(Task task, String target) {
        Task.Builder changed = task.toBuilder();
        changed.getStatusBuilder()
                .addAnonymousVolumesBuilder()
                .setTarget(target)
                .setRenewed(true);
        world.manager.store.write(tx -> tx.update(changed.build()));
    }

    private void apply(String services) {
        deploy(services);
        world.time.advance(20);
    }

    private Task task(String service) {
        String id =
                world.view().services().named("app_" + service).orElseThrow().getId();
        return world.view().tasks().ofService(id).stream()
                .filter(task -> VolumeUse.isActive(task) && VolumeUse.hasStarted(task))
                .findFirst()
                .orElseThrow();
    }
}
