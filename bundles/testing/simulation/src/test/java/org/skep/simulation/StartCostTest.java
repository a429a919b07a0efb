package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.store.Kind;

/** Counts the work between {@code service create} and running tasks. Each transaction is one Raft entry. */
@Tag("slow")
class StartCostTest {

    /** The entries store the service, and create, allocate and assign all tasks. Each task then reports its start. */
    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void serviceTakesFourEntriesPlusOnePerTaskAndNoTimer(int replicas) throws IOException {
        try (World world = new World(1, 3)) {
            Instant start = world.time.now();
            List<Instant> entries = new ArrayList<>();
            world.manager.store.watch(EnumSet.allOf(Kind.class), changes -> {
                if (!changes.changes().isEmpty()) {
                    entries.add(world.time.now());
                }
            });

            world.run("service create --no-resolve-image --name web --replicas " + replicas + " web:1");

            assertThat(world.working("web")).hasSize(replicas);
            assertThat(entries).hasSizeBetween(5, 4 + replicas).containsOnly(start);
        }
    }
}
