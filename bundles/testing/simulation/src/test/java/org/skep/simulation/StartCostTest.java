package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.volume.DataRow;
import org.skep.rules.placement.DataTable;
import org.skep.simulation.manager.Clients;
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

    /** The allocated memory stands for the work, because it does not depend on the machine's speed. */
    @Test
    void dataTableIsLinearInTheServicesThatShareAVolume() throws IOException {
        assertThat(bytesOfDataTable(60)).isLessThan(6 * bytesOfDataTable(15));
    }

    private static long bytesOfDataTable(int services) throws IOException {
        try (World world = new World(1, 2)) {
            String file = IntStream.range(0, services)
                    .mapToObj(number -> "  s%d: {image: app, volumes: ['shared:/shared', 'own%d:/own']}\n"
                            .formatted(number, number))
                    .collect(Collectors.joining("", "services:\n", ""));
            String volumes = IntStream.range(0, services)
                    .mapToObj("own%d: {}"::formatted)
                    .collect(Collectors.joining(", "));
            world.run(
                    Clients.ADMIN,
                    "stack deploy --resolve-image never -c - app",
                    file + "volumes: {shared: {}, " + volumes + "}");
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            List<DataRow> rows = DataTable.of(world.view(), world.requests, world.services());
            long bytes = threads.getCurrentThreadAllocatedBytes() - before;
            assertThat(rows).hasSize(2 * services).allMatch(row -> row.getDrain() == DataRow.Result.MOVES);
            return bytes;
        }
    }
}
