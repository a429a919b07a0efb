package org.skep.scheduler.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.skep.api.scheduling.NodeLoad;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.protocol.TaskState;
import org.skep.scheduler.SchedulerFixture;

class PlacementStrategiesTest extends SchedulerFixture {

    /** Prefers the node whose name sorts last. */
    private static final class LastNameStrategy implements PlacementStrategy {
        @Override
        public double rank(NodeLoad node) {
            return -node.nodeId().charAt(1);
        }

        @Override
        public boolean spreadsServices() {
            return false;
        }
    }

    @Test
    void binpackFillsOneNodeAfterTheOther() {
        node("n1", resources(4, 100));
        node("n2", resources(4, 100));
        node("n3", resources(4, 100));
        tasks("load", 1, task -> task.setNodeId("n2").setSlot(0));
        tasks("web", 5, both(reserving(1, 10), strategy("binpack")));

        assertThat(counts("web", "n1", "n2", "n3")).containsExactly(1L, 4L, 0L);
    }

    @Test
    void binpackPrefersTheLargestReservedShare() {
        node("small", resources(2, 100));
        node("large", resources(8, 100));
        tasks("load", 2, both(reserving(1, 0), task -> task.setNodeId("large").setSlot(0)));
        tasks("half", 1, both(reserving(1, 0), task -> task.setNodeId("small").setSlot(0)));
        tasks("web", 1, both(reserving(1, 0), strategy("binpack")));

        assertThat(counts("web", "small", "large")).containsExactly(1L, 0L);
    }

    @Test
    void binpackCountsMemoryAsWell() {
        node("n1", resources(4, 100));
        node("n2", resources(4, 100));
        tasks("load", 1, both(reserving(0, 80), task -> task.setNodeId("n2").setSlot(0)));
        tasks("web", 2, both(reserving(1, 10), strategy("binpack")));

        assertThat(counts("web", "n1", "n2")).containsExactly(0L, 2L);
    }

    @Test
    void binpackHonorsSpreadPreferences() {
        node("n1", labelled("zone", "a"));
        node("n2", labelled("zone", "b"));
        node("n3", labelled("zone", "b"));
        tasks(
                "web",
                6,
                task -> spreadOver("node.labels.zone")
                        .apply(task)
                        .setSpec(task.getSpecBuilder()
                                .setPlacement(task.getSpecBuilder()
                                        .getPlacementBuilder()
                                        .setStrategy("binpack"))));

        assertThat(counts("web", "n1", "n2", "n3")).containsExactly(3L, 3L, 0L);
    }

    @Test
    void waitsForMissingStrategy() {
        node("n1");
        node("n2");
        String id = task("web", strategy("last"));
        assertThat(status(id).getState()).isEqualTo(TaskState.PENDING);
        assertThat(status(id).getErr()).isEqualTo("placement strategy last is not installed");

        LastNameStrategy last = new LastNameStrategy();
        scheduler.addStrategy(last, Map.of(PlacementStrategy.PROPERTY, "last"));
        loops.settle();
        assertThat(find(id).getNodeId()).isEqualTo("n2");

        scheduler.removeStrategy(last, Map.of(PlacementStrategy.PROPERTY, "last"));
        String next = task("web", strategy("last"));
        assertThat(status(next).getErr()).isEqualTo("placement strategy last is not installed");
        assertThat(find(id).getNodeId()).isEqualTo("n2");
    }

    @Test
    void usesReplacementStrategyWithSameName() {
        node("n1");
        node("n2");
        PlacementStrategy old = new LastNameStrategy();
        scheduler.addStrategy(old, Map.of(PlacementStrategy.PROPERTY, "mine"));
        loops.settle();
        assertThat(find(task("web", strategy("mine"))).getNodeId()).isEqualTo("n2");

        scheduler.removeStrategy(old, Map.of(PlacementStrategy.PROPERTY, "mine"));
        scheduler.addStrategy(node -> node.nodeId().charAt(1), Map.of(PlacementStrategy.PROPERTY, "mine"));
        loops.settle();
        assertThat(find(task("web", strategy("mine"))).getNodeId()).isEqualTo("n1");
    }

    @Test
    void doesNotCallRemovedStrategy() {
        node("n1");
        AtomicInteger questions = new AtomicInteger();
        PlacementStrategy counting = node -> questions.incrementAndGet();
        scheduler.addStrategy(counting, Map.of(PlacementStrategy.PROPERTY, "counting"));
        loops.settle();
        task("web", strategy("counting"));
        scheduler.removeStrategy(counting, Map.of(PlacementStrategy.PROPERTY, "counting"));
        loops.settle();
        int before = questions.get();
        task("other", task -> task);

        assertThat(questions).hasValue(before).hasPositiveValue();
    }

    @Test
    void failingStrategyBlocksOnlyItsServices() {
        node("n1");
        scheduler.addStrategy(
                node -> {
                    throw new IllegalStateException("no idea");
                },
                Map.of(PlacementStrategy.PROPERTY, "broken"));
        scheduler.addStrategy(node -> Double.NaN, Map.of(PlacementStrategy.PROPERTY, "vague"));
        scheduler.addStrategy(
                node -> {
                    throw new NoClassDefFoundError("org/example/Prices");
                },
                Map.of(PlacementStrategy.PROPERTY, "torn"));
        loops.settle();

        assertThat(status(task("web", strategy("broken"))).getErr())
                .isEqualTo("placement strategy broken failed: no idea");
        assertThat(status(task("fog", strategy("vague"))).getErr())
                .isEqualTo("placement strategy vague failed: the score of node n1 is NaN");
        assertThat(status(task("rip", strategy("torn"))).getErr())
                .isEqualTo("placement strategy torn failed: java.lang.NoClassDefFoundError: org/example/Prices");
        assertThat(status(task("other", task -> task)).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void laterStrategyFailureBlocksOnlyItsServices() {
        node("n1");
        node("n2");
        scheduler.addStrategy(
                node -> {
                    if (node.activeTasks() > 1) {
                        throw new IllegalStateException("too many");
                    }
                    return 0;
                },
                Map.of(PlacementStrategy.PROPERTY, "brittle"));
        loops.settle();
        tasks("web", 2, strategy("brittle"));
        tasks("other", 4, task -> task);

        assertThat(counts("other", "n1", "n2")).containsExactly(2L, 2L);
        assertThat(status(task("web", strategy("brittle"))).getErr())
                .isEqualTo("placement strategy brittle failed: too many");
    }

    @Test
    void passesNodeLoadToStrategy() {
        node("n1", both(both(resources(2, 100), labelled("cost", "7")), node -> {
            node.getDescriptionBuilder().setHostname("alpha");
            return node;
        }));
        StringBuilder seen = new StringBuilder();
        scheduler.addStrategy(
                node -> {
                    seen.setLength(0);
                    seen.append(node.hostname())
                            .append(node.labels())
                            .append(node.activeTasks())
                            .append(' ')
                            .append(node.nanoCpus() - node.reservedNanoCpus())
                            .append(' ')
                            .append(node.memoryBytes() - node.reservedMemoryBytes());
                    return 0;
                },
                Map.of(PlacementStrategy.PROPERTY, "seeing"));
        loops.settle();
        task("web", strategy("seeing"));
        task("load", reserving(1, 60));

        assertThat(seen).hasToString("alpha{cost=7}2 1000000000 40");
    }
}
