package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.SkepException;
import org.skep.protocol.UpdateStatus;
import org.skep.rules.SpecsInUse;
import org.skep.simulation.host.Container;
import org.skep.simulation.manager.Clients;

/** Checks the availability during rolling updates at every moment, with slow starts, elections and a failing store. */
@Tag("seeded")
@Tag("slow")
class UpdateInvariantsTest {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final int MAX_TICKS = 600;

    private World world;
    private Dice dice;
    private int replicas;
    private int parallelism;
    private String order;

    static LongStream seeds() {
        long first = Long.getLong("skep.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("skep.sequences", 100));
    }

    @AfterEach
    void close() throws IOException {
        world.close();
        assertThat(world.violations).as(() -> String.join("\n", world.log)).isEmpty();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void updateFinishesAndKeepsSlotsAvailable(long seed) throws IOException {
        create(seed);
        String image = "web:" + dice.oneOf("better", "crash", "brief", "hang", "mixed");
        run("service update -d --no-resolve-image --image " + image + " web");
        finishUpdate(dice.between(0, 60));

        UpdateStatus end = status();
        ticks(40);
        assertThat(status()).isEqualTo(end);
        assertThat(end.getState().name()).isIn("COMPLETED", "PAUSED", "ROLLBACK_COMPLETED", "ROLLBACK_PAUSED");
        if (image.equals("web:better")) {
            assertCompleted(replicas, image);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void concurrentScalingAndUpdateKeepSlotsAvailable(long seed) throws IOException {
        create(seed);
        run("service update -d --no-resolve-image --image web:better web");
        ticks(dice.between(0, 30));
        run("service scale -d web=" + (replicas + 2));
        ticks(dice.between(0, 30));
        run("service update -d --no-resolve-image --image web:best web");
        finishUpdate(dice.between(1, 31));

        assertCompleted(replicas + 2, "web:best");
    }

    private void assertCompleted(int count, String image) {
        assertThat(status().getState()).isEqualTo(UpdateStatus.UpdateState.COMPLETED);
        assertThat(world.working("web"))
                .extracting(Container::image)
                .hasSize(count)
                .containsOnly(image);
    }

    private void create(long seed) throws IOException {
        dice = new Dice(seed, seed);
        world = new World(seed, 1);
        world.hosts.get(0).maxStartSeconds = 2;
        replicas = dice.between(1, 5);
        parallelism = dice.between(0, 3);
        order = dice.oneOf("start-first", "stop-first");
        String settings =
                " --update-parallelism %d --update-order %s --update-delay %ds --update-monitor %ds --update-max-failure-ratio %s"
                                .formatted(
                                        parallelism,
                                        order,
                                        dice.between(0, 2),
                                        dice.between(1, 4),
                                        dice.oneOf("0", "0.3", "1"))
                        + " --update-max-wait 20s";
        run("service create --no-resolve-image --name web --replicas " + replicas + settings
                + settings.replace("update", "rollback")
                + " --update-failure-action " + dice.oneOf("pause", "continue", "rollback")
                + " --restart-delay 1s --restart-condition " + dice.oneOf("any", "on-failure", "none") + " web:good");
        world.observed.afterStop = this::checkAvailability;
    }

    /** With start-first, a slot may be empty only if a new task has run and then crashed. */
    private void checkAvailability() {
        Set<String> missing = new TreeSet<>();
        IntStream.rangeClosed(1, replicas).forEach(slot -> missing.add("web." + slot));
        world.working("web").forEach(container -> missing.remove(container.slot()));
        missing.removeAll(world.observed.crashedSlots);
        if (order.equals("start-first")) {
            world.require(missing.isEmpty(), "start-first keeps all slots available", missing);
        } else if (parallelism > 0) {
            missing.removeAll(world.observed.failedSlots);
            world.require(missing.size() <= parallelism, "stop-first keeps to its parallelism", missing);
        }
    }

    /** @param electionInterval the number of ticks between elections; 0 for none */
    private void finishUpdate(int electionInterval) {
        for (int tick = 1;
                tick < MAX_TICKS && SpecsInUse.isUpdating(world.services().get(0));
                tick++) {
            ticks(1);
            if (electionInterval > 0 && tick % electionInterval == 0) {
                world.manager.electLeader();
            } else if (tick % 40 == 20) {
                world.manager.store.failWrites(SkepException.resource("LOG_UNWRITABLE", "disk full", "", null));
                world.time.advance(2);
                world.manager.store.failWrites(null);
            }
        }
    }

    private void ticks(int count) {
        world.time.loops.advance(TICK.multipliedBy(count));
    }

    private UpdateStatus status() {
        return world.services().get(0).getUpdateStatus();
    }

    private void run(String line) {
        Clients.Result result = world.run(line);
        assertThat(result.succeeded()).as(result.output()).isTrue();
    }
}
