package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.protocol.volume.CoveredDirectories;
import org.skep.store.volume.VolumeUse;

/** What a task receives about the directories of its source that an image's volume may cover. */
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
    void newServiceMayCoverOnlyWhatEarlierServicesHaveCovered() {
        start(db("db", COVERED));
        run("service rm app_db");

        apply(db("renamed", PLAIN));

        assertThat(covered("renamed")).contains(List.of("tmp"));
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
    void parentOfAWrittenPathCountsAsUsed() {
        start(db("db", "volumes: ['/srv/app/data:/files/data']"));

        apply(db("db", "volumes: ['/srv/app:/files']"));

        assertThat(covered("db")).contains(List.of());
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

    private Optional<List<String>> covered(String service) {
        String id =
                world.view().services().named("app_" + service).orElseThrow().getId();
        return world.view().tasks().ofService(id).stream()
                .filter(task -> VolumeUse.isActive(task) && VolumeUse.hasStarted(task))
                .findFirst()
                .orElseThrow()
                .getCoveredDirectoriesList()
                .stream()
                .filter(covered -> covered.getTarget().equals("/files"))
                .findFirst()
                .map(CoveredDirectories::getPathsList);
    }
}
