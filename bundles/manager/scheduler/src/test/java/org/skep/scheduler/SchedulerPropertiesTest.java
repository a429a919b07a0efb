package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.protocol.GenericResource;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.scheduler.selection.NodeScore;
import org.skep.scheduler.selection.NodeScorer;
import org.skep.scheduler.strategy.StrategyAdapter;
import org.skep.scheduler.strategy.StrategyRegistry;
import org.skep.store.View;

/** Checks invariants of the scheduler under random sequences of changes. */
@Tag("seeded")
class SchedulerPropertiesTest {

    static LongStream manySeeds() {
        long first = Long.getLong("skep.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("skep.sequences", 300));
    }

    static LongStream fewSeeds() {
        long first = Long.getLong("skep.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("skep.sequences", 100));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void everyAssignmentIsValid(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> script = RandomInputs.numbers(random, 60, 0, 9999);
        RandomSwarm swarm = new RandomSwarm();
        for (int action : script) {
            View before = swarm.view();
            swarm.applyAction(action);
            swarm.loops.settle();
            ReferencePlacementRules rules = new ReferencePlacementRules(swarm.view());
            for (Task task : swarm.view().tasks().all()) {
                if (isAssigned(task)
                        && before.tasks()
                                .get(task.getId())
                                .filter(this::isAssigned)
                                .isEmpty()) {
                    Node node = swarm.view().nodes().get(task.getNodeId()).orElseThrow();
                    assertThat(rules.isValidAssignment(task, node))
                            .as("%s%n%s", task, node)
                            .isTrue();
                }
            }
            assertNoResourceIsAssignedTwice(swarm.view());
        }
    }

    private boolean isAssigned(Task task) {
        return task.getStatus().getState() == TaskState.ASSIGNED;
    }

    private static void assertNoResourceIsAssignedTwice(View view) {
        for (Node node : view.nodes().all()) {
            Set<GenericResource> given = new HashSet<>();
            view.tasks().onNode(node.getId()).stream()
                    .filter(PlacementNode::holdsResources)
                    .flatMap(task -> task.getAssignedGenericResourcesList().stream())
                    .forEach(resource -> assertThat(given.add(resource)).isTrue());
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void noPendingTaskFitsAnyNode(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> script = RandomInputs.numbers(random, 60, 0, 9999);
        RandomSwarm swarm = new RandomSwarm();
        for (int action : script) {
            swarm.applyAction(action);
            swarm.loops.settle();
        }
        ReferencePlacementRules rules = new ReferencePlacementRules(swarm.view());
        for (Task task : swarm.view().tasks().all()) {
            if (task.getStatus().getState() == TaskState.PENDING && PlacementNode.active(task)) {
                assertThat(swarm.view().nodes().all()).noneMatch(node -> rules.allows(task, node));
                assertThat(task.getStatus().getErr()).matches("no suitable node.*|node n\\d does not exist");
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void assignmentsMatchFullScanOfNodes(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> script = RandomInputs.numbers(random, 60, 0, 9999);
        RandomSwarm swarm = new RandomSwarm();
        for (int action : script) {
            View before = swarm.view();
            swarm.applyAction(action);
            View wanted = swarm.view();
            swarm.loops.settle();
            List<Task> fresh = wanted.tasks().all().stream()
                    .filter(task -> before.tasks().get(task.getId()).isEmpty())
                    .filter(task -> task.getNodeId().isEmpty())
                    .filter(task -> task.getSpec().getPlacement().getPreferencesCount() == 0)
                    .toList();
            if (!fresh.isEmpty()) {
                assertThat(placed(fresh, swarm.view())).isEqualTo(placedByReference(fresh, before, swarm.loops.now()));
            }
        }
    }

    /** Each number adds nodes if it is negative, and otherwise creates that many tasks of a service. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void assignmentsMatchFullScanAsNodesJoin(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> script = RandomInputs.numbers(random, 12, -4, 30);
        RandomSwarm swarm = new RandomSwarm();
        for (int i = 0; i < script.size(); i++) {
            View before = swarm.view();
            int amount = script.get(i);
            for (int node = amount; node < 0; node++) {
                swarm.join((char) ('a' + (i * 7 + node * node) % 26) + "-" + i + node);
            }
            List<Task> fresh = swarm.createTasks(i % 2, Math.max(0, amount));
            swarm.loops.settle();
            if (!fresh.isEmpty()) {
                assertThat(placed(fresh, swarm.view())).isEqualTo(placedByReference(fresh, before, swarm.loops.now()));
            }
        }
    }

    private static List<String> placed(List<Task> tasks, View view) {
        return tasks.stream()
                .map(task -> view.tasks().get(task.getId()).orElseThrow().getNodeId())
                .sorted()
                .toList();
    }

    private static List<String> placedByReference(List<Task> tasks, View view, Instant now) {
        NodeIndex index = NodeIndex.of(view);
        RecentFailures failures = RecentFailures.of(view, now);
        TaskRequirements needs = TaskRequirements.of(tasks.get(0), view);
        Map<PlacementNode, Integer> faulty = new HashMap<>();
        failures.faultyNodes(needs.key())
                .forEach((node, count) -> index.get(node).ifPresent(info -> faulty.put(info, count)));
        NodeScorer judge =
                new NodeScorer(new StrategyRegistry().find(needs.strategy()).orElseThrow(), needs.serviceId(), faulty);
        List<String> nodes = new ArrayList<>();
        for (Task task : tasks) {
            Optional<PlacementNode> best = index.all().stream()
                    .filter(node -> NodeFilter.findRejecting(node, needs).isEmpty())
                    .map(judge::score)
                    .min(Comparator.naturalOrder())
                    .map(NodeScore::node);
            best.ifPresent(node -> index.put(new SchedulingDecisions(null, now).assign(task, node)));
            nodes.add(best.map(PlacementNode::nodeId).orElse(""));
        }
        return nodes.stream().sorted().toList();
    }

    /** This must hold whether changes arrive one at a time or in batches. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void indexMatchesStore(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> script = RandomInputs.numbers(random, 60, 0, 9999);
        int batchSize = RandomInputs.between(random, 1, 9);
        RandomSwarm swarm = new RandomSwarm();
        for (int i = 0; i < script.size(); i++) {
            swarm.applyAction(script.get(i));
            if (i % batchSize == 0) {
                swarm.loops.settle();
            }
        }
        swarm.loops.settle();

        NodeIndex rebuilt = NodeIndex.of(swarm.view());
        NodeIndex incremental = swarm.scheduling.index();
        assertThat(incremental).hasToString(rebuilt.toString());
        StrategyRegistry strategies = new StrategyRegistry();
        for (Task task : swarm.view().tasks().all()) {
            TaskRequirements needs = TaskRequirements.of(task, swarm.view());
            StrategyAdapter ranking = strategies.find(needs.strategy()).orElseThrow();
            assertThat(incremental.pool(needs, ranking))
                    .hasToString(rebuilt.pool(needs, ranking).toString());
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void spreadsEachServiceEvenly(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = RandomInputs.between(random, 1, 12);
        List<Integer> batches = RandomInputs.numbers(random, 12, 0, 20);
        SchedulerFixture swarm = new SchedulerFixture();
        IntStream.range(0, nodes).forEach(i -> swarm.node("n" + i));
        for (int i = 0; i < batches.size(); i++) {
            swarm.tasks("s" + i % 3, batches.get(i), task -> task);
        }

        for (String service : List.of("s0", "s1", "s2")) {
            IntSummaryStatistics counts = IntStream.range(0, nodes)
                    .map(i -> (int) swarm.on("n" + i, service))
                    .summaryStatistics();
            assertThat(counts.getMax() - counts.getMin()).isLessThanOrEqualTo(1);
        }
    }
}
