package org.skep.orchestrator.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.orchestrator.OrchestratorFixture;
import org.skep.orchestrator.RandomClusterSimulation;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;

/** Checks invariants of rolling updates at every step, under random task, node and leader behavior. */
class UpdateInvariantsTest {

    private static final int TICKS = 400;

    static LongStream updateSeeds() {
        return LongStream.rangeClosed(1, 400);
    }

    static LongStream concurrentChangeSeeds() {
        return LongStream.rangeClosed(1, 300);
    }

    private static UpdateConfig randomConfig(SplittableRandom random) {
        return UpdateConfig.newBuilder()
                .setParallelism(between(random, 0, 3))
                .setDelay(OrchestratorFixture.seconds(between(random, 0, 2)))
                .setFailureAction(
                        oneOf(random, List.of(FailureAction.PAUSE, FailureAction.CONTINUE, FailureAction.ROLLBACK)))
                .setMonitor(OrchestratorFixture.seconds(between(random, 1, 4)))
                .setMaxFailureRatio(oneOf(random, List.of(0f, 0.3f, 1f)))
                .setOrder(oneOf(random, List.of(UpdateOrder.START_FIRST, UpdateOrder.STOP_FIRST)))
                .setMaxWait(OrchestratorFixture.seconds(20))
                .build();
    }

    /** Returns a number from {@code min} to {@code max}, inclusive. */
    private static int between(SplittableRandom random, int min, int max) {
        return min + random.nextInt(max - min + 1);
    }

    private static <T> T oneOf(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("updateSeeds")
    void updateFinishesAndKeepsSlotsAvailable(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int replicas = between(random, 1, 5);
        UpdateConfig config = randomConfig(random);
        String image = oneOf(random, List.of("better", "bad", "stuck", "mixed"));
        RestartCondition condition =
                oneOf(random, List.of(RestartCondition.ANY, RestartCondition.ON_FAILURE, RestartCondition.NONE));
        int leaderChanges = between(random, 0, 60);
        AvailabilityInvariant invariant = new AvailabilityInvariant(config, replicas);
        RandomClusterSimulation nodes = new RandomClusterSimulation(random.nextLong(), invariant::check);
        ServiceSpec.Builder spec = OrchestratorFixture.spec("web", "good")
                .setReplicated(OrchestratorFixture.replicated("web", replicas).getReplicated())
                .setUpdate(config)
                .setRollback(config);
        spec.getTaskBuilder().getRestartBuilder().setCondition(condition);
        nodes.create(spec);
        invariant.start();
        nodes.image(image);
        run(nodes, leaderChanges);
        UpdateStatus end = nodes.service().getUpdateStatus();
        ticks(nodes, 40);

        assertThat(nodes.service().getUpdateStatus()).isEqualTo(end);

        assertThat(end.getState())
                .isIn(
                        UpdateState.COMPLETED,
                        UpdateState.PAUSED,
                        UpdateState.ROLLBACK_COMPLETED,
                        UpdateState.ROLLBACK_PAUSED);
        if (end.getState() == UpdateState.COMPLETED && image.equals("better")) {
            assertThat(nodes.tasks())
                    .filteredOn(TaskStates::isActive)
                    .hasSize(replicas)
                    .allMatch(task -> TaskStates.isRunning(task)
                            && task.getSpec().getContainer().getImage().equals("better"));
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("concurrentChangeSeeds")
    void concurrentScalingAndUpdateKeepSlotsAvailable(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int replicas = between(random, 2, 5);
        UpdateConfig config = randomConfig(random);
        int ticksBeforeScaling = between(random, 0, 30);
        int ticksBeforeSecondUpdate = between(random, 0, 30);
        AvailabilityInvariant invariant = new AvailabilityInvariant(config, replicas);
        RandomClusterSimulation nodes = new RandomClusterSimulation(random.nextLong(), invariant::check);
        nodes.create(OrchestratorFixture.spec("web", "good")
                .setReplicated(OrchestratorFixture.replicated("web", replicas).getReplicated())
                .setUpdate(config)
                .setRollback(config));
        invariant.start();
        nodes.image("better");
        ticks(nodes, ticksBeforeScaling);
        nodes.scale(replicas + 2);
        ticks(nodes, ticksBeforeSecondUpdate);
        nodes.image("best");
        run(nodes, ticksBeforeSecondUpdate + 1);

        assertThat(nodes.service().getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
        assertThat(nodes.tasks())
                .filteredOn(TaskStates::isActive)
                .hasSize(replicas + 2)
                .allMatch(task -> task.getSpec().getContainer().getImage().equals("best"));
    }

    /** @param leaderChanges the number of ticks between leader changes; 0 for none */
    private static void run(RandomClusterSimulation nodes, int leaderChanges) {
        for (int tick = 1; tick < TICKS && !isFinished(nodes); tick++) {
            nodes.tick();
            if (leaderChanges > 0 && tick % leaderChanges == 0) {
                nodes.changeLeader();
            } else if (tick % 40 == 20) {
                nodes.outage();
            }
        }
    }

    private static boolean isFinished(RandomClusterSimulation nodes) {
        UpdateState state = nodes.service().getUpdateStatus().getState();
        return state != UpdateState.UNKNOWN && !UpdateStates.isInProgress(nodes.service());
    }

    private static void ticks(RandomClusterSimulation nodes, int number) {
        for (int i = 0; i < number; i++) {
            nodes.tick();
        }
    }

    /**
     * Slots that were running before the update keep running unless one of their tasks has failed. With start-first
     * this holds for all slots, even if a new task fails before it runs. With stop-first, up to the update parallelism
     * may be down.
     */
    private static final class AvailabilityInvariant {

        private final UpdateConfig config;
        private final Set<Long> slots;
        private boolean started;

        AvailabilityInvariant(UpdateConfig config, int replicas) {
            this.config = config;
            this.slots = LongStream.rangeClosed(1, replicas).boxed().collect(Collectors.toSet());
        }

        void start() {
            started = true;
        }

        void check(RandomClusterSimulation nodes) {
            if (!started) {
                return;
            }
            Set<Long> missing = new HashSet<>(slots);
            missing.removeAll(nodes.runningSlots());
            if (config.getOrder() == UpdateOrder.START_FIRST) {
                missing.removeAll(nodes.crashedSlots());
                assertThat(missing).as(() -> describe(nodes)).isEmpty();
            } else if (config.getParallelism() > 0) {
                missing.removeAll(nodes.failedSlots());
                assertThat(missing).as(() -> describe(nodes)).hasSizeLessThanOrEqualTo((int) config.getParallelism());
            }
        }

        private static String describe(RandomClusterSimulation nodes) {
            StringBuilder text =
                    new StringBuilder(nodes.service().getUpdateStatus().toString());
            for (Task task : nodes.tasks()) {
                text.append('\n')
                        .append(task.getSlot())
                        .append(' ')
                        .append(task.getSpec().getContainer().getImage())
                        .append(' ')
                        .append(task.getDesiredState())
                        .append(' ')
                        .append(task.getStatus().getState());
            }
            return text.toString();
        }
    }
}
