package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Task;
import org.skep.store.volume.VolumeUse;

/** Tests the facts from which a node decides whether an image's volume is part of a source. */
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
        start(db("db", WRITER)
                + db("reader", READER)
                + db("site", "volumes: ['/srv/site:/files:ro']"));
        run("service update --force app_site");

        assertThat(task("reader").getWrittenTargetsList()).containsExactly("/files");
        assertThat(task("site").getWrittenTargetsList()).isEmpty();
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
