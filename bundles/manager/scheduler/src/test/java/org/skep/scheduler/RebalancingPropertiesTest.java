package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.rules.placement.Rebalancer.Move;
import org.skep.scheduler.rebalance.PlacementSimulation;
import org.skep.scheduler.rebalance.RebalancePlanner;
import org.skep.scheduler.strategy.StrategyRegistry;

/** Checks invariants of rebalancing plans after random sequences of changes. */
@Tag("seeded")
class RebalancingPropertiesTest {

    static LongStream manySeeds() {
        long first = Long.getLong("skep.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("skep.sequences", 300));
    }

    static LongStream fewSeeds() {
        long first = Long.getLong("skep.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("skep.sequences", 100));
    }

    /**
     * A plan moves each task at most once, so a later plan may move it again. Repeated planning must still terminate.
     */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void movesAreValidAndPlanningTerminates(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> script = RandomInputs.numbers(random, 60, 0, 9999);
        RandomSwarm swarm = new RandomSwarm();
        for (int action : script) {
            swarm.applyAction(action);
            swarm.loops.settle();
        }
        swarm.start();
        int plans = 0;
        for (List<Move> moves = plan(swarm); !moves.isEmpty(); moves = plan(swarm)) {
            assertThat(plans++).isLessThan(5);
            assertThat(moves.stream().map(Move::taskId).collect(Collectors.toSet()))
                    .hasSameSizeAs(moves);
            moves.forEach(move -> applyMove(move, swarm));
        }
    }

    private static void applyMove(Move move, RandomSwarm swarm) {
        Task task = swarm.view().tasks().get(move.taskId()).orElseThrow();
        Node target = swarm.view().nodes().get(move.toNode()).orElseThrow();
        assertThat(task.getNodeId()).isEqualTo(move.fromNode());
        assertThat(new ReferencePlacementRules(swarm.view())
                        .allows(task.toBuilder().clearNodeId().build(), target))
                .isTrue();
        swarm.move(task, target);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void spreadsServiceFromOneNodeWithFewestMoves(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = RandomInputs.between(random, 1, 10);
        int tasks = RandomInputs.between(random, 0, 40);
        RandomSwarm swarm = new RandomSwarm();
        swarm.applyAction(0);
        swarm.store.write(tx -> {
            for (int i = 0; i < tasks; i++) {
                tx.create(SchedulerFixture.pendingTask("s0", "t" + i)
                        .setSlot(i + 1)
                        .setNodeId("n0")
                        .build());
            }
        });
        swarm.loops.settle();
        swarm.start();
        for (int i = 1; i < nodes; i++) {
            swarm.join("m" + i);
        }

        int stay = (tasks + nodes - 1) / nodes;
        assertThat(plan(swarm)).hasSize(tasks - stay);
    }

    private static List<Move> plan(RandomSwarm swarm) {
        PlacementSimulation rehearsal = new PlacementSimulation(swarm.view(), swarm.loops.now());
        new RebalancePlanner(rehearsal, new StrategyRegistry()).run();
        return rehearsal.moves();
    }
}
