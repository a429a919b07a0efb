package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Task;
import org.skep.protocol.volume.CoveredDirectories;
import org.skep.store.volume.VolumeUse;

/** Tests which directories of a task's source an image's volume may cover. */
class CoveredDirectoriesTest extends StackFixture {
    private static final String PLAIN = "volumes: ['data:/files/']";
    private static final String COVERED = "volumes: ['data:/files', /files/tmp]";

    CoveredDirectoriesTest() throws IOException {
        super(3);
    }

    @Test
    void firstTaskMayCoverAnyDirectory() {
        start(db("db", PLAIN));

        assertThat(covered("db")).isEmpty();
    }

    @Test
    void tasksOfOtherServicesDoNotCount() {
        String db = db("db", PLAIN);
        start(db);

        apply(db + db("app", PLAIN));

        assertThat(covered("app")).isEmpty();
    }

    @Test
    void recordOutlastsTheService() {
        start(db("db", COVERED));
        run("service rm app_db");
        world.time.advance(10);

        apply(db("db", PLAIN));

        assertThat(covered("db")).contains(List.of("tmp"));
    }

    @Test
    void lastTaskOfTheServiceItselfDecides() {
        String other = db("other", COVERED);
        start(db("db", COVERED) + other);
        apply(db("db", PLAIN) + other);

        run("service update --force app_db");

        assertThat(covered("db")).contains(List.of());
    }

    @Test
    void onlyTheWrittenSubdirectoryOfAPathIsPartOfTheSource() {
        start(db("db", "volumes: ['/srv/app/data:/files/data']"));

        apply(db("db", "volumes: ['/srv/app:/files']"));

        assertThat(covered("db")).isEmpty();
        assertThat(task("db").getNestedVolumesList()).containsExactly("/files/data");
    }

    @Test
    void readOnlyMountCountsOnlyWithAWriter() {
        start(db("db", PLAIN)
                + db("reader", "volumes: ['data:/files:ro']")
                + db("site", "volumes: ['/srv/site:/files:ro']"));
        run("service update --force app_site");

        assertThat(covered("reader")).contains(List.of());
        assertThat(covered("site")).isEmpty();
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

    private Optional<List<String>> covered(String service) {
        return task(service).getCoveredDirectoriesList().stream()
                .filter(covered -> covered.getTarget().equals("/files"))
                .findFirst()
                .map(CoveredDirectories::getPathsList);
    }
}
