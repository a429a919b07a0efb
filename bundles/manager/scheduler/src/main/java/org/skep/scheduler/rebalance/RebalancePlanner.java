package org.skep.scheduler.rebalance;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.SpreadLabel;
import org.skep.rules.placement.TaskRequirements;
import org.skep.scheduler.strategy.StrategyAdapter;
import org.skep.scheduler.strategy.StrategyRegistry;

/**
 * Plans the moves that balance the swarm. The planner first balances each service, by spread preferences and then by
 * the service's tasks per node. The planner then balances the total number of tasks per node, as far as the services
 * stay balanced. A task moves only if the counts differ by at least two, so every move is an improvement.
 */
public final class RebalancePlanner {

    private static final Comparator<PlacementNode> EMPTIEST_FIRST =
            Comparator.comparingInt(PlacementNode::activeTasks).thenComparing(PlacementNode::nodeId);

    private final PlacementSimulation simulation;
    private final StrategyRegistry strategies;

    public RebalancePlanner(PlacementSimulation simulation, StrategyRegistry strategies) {
        this.simulation = simulation;
        this.strategies = strategies;
    }

    public void run() {
        List<TaskRequirements> services = simulation.serviceRequirements().stream()
                .filter(service -> strategies
                        .find(service.strategy())
                        .filter(StrategyAdapter::spreads)
                        .isPresent())
                .toList();
        List<TaskRequirements> defaultStrategyServices = services.stream()
                .filter(service -> service.strategy().equals(PlacementStrategy.DEFAULT))
                .toList();
        int movesBeforePass;
        do {
            movesBeforePass = simulation.moves().size();
            services.forEach(service -> balanceService(simulation.nodes(), service.spreadLabels(), service));
            balanceNodes(defaultStrategyServices);
        } while (simulation.moves().size()
                > movesBeforePass); // Repeat, because a move may have freed capacity for other tasks.
    }

    private void balanceService(Collection<PlacementNode> nodes, List<SpreadLabel> labels, TaskRequirements service) {
        boolean uneven = true;
        while (uneven) {
            PlacementNode from = fullest(nodes, labels, service);
            PlacementNode to = emptiest(nodes, labels, service);
            uneven = from != null && to != null && imbalance(from, to, nodes, labels, service) > 1;
            if (uneven) {
                simulation.move(service, from, to);
            }
        }
        if (!labels.isEmpty()) {
            splitByFirstLabel(nodes, labels)
                    .forEach(branch -> balanceService(branch, remainingLabels(labels), service));
        }
    }

    private long imbalance(
            PlacementNode from,
            PlacementNode to,
            Collection<PlacementNode> nodes,
            List<SpreadLabel> labels,
            TaskRequirements service) {
        if (labels.isEmpty()) {
            return (long) from.active(service.serviceId()) - to.active(service.serviceId());
        }
        return countTasks(sameBranch(from, nodes, labels), service)
                - countTasks(sameBranch(to, nodes, labels), service);
    }

    /** Returns the node to move a task of the service from. */
    private PlacementNode fullest(Collection<PlacementNode> nodes, List<SpreadLabel> labels, TaskRequirements service) {
        return findFirst(
                nodes,
                labels,
                service,
                byTasks(service).reversed(),
                -1,
                node -> simulation.hasMovableTask(service, node));
    }

    /** Returns the node to move a task of the service to. */
    private PlacementNode emptiest(
            Collection<PlacementNode> nodes, List<SpreadLabel> labels, TaskRequirements service) {
        return findFirst(nodes, labels, service, byTasks(service), 1, node -> simulation.canAccept(service, node));
    }

    private static Comparator<PlacementNode> byTasks(TaskRequirements service) {
        return Comparator.<PlacementNode>comparingInt(node -> node.active(service.serviceId()))
                .thenComparing(EMPTIEST_FIRST);
    }

    /**
     * Returns the best matching node from the first branch that has a matching node. A branch is the set of nodes that
     * have the same value for a spread label.
     *
     * @param sign 1 to search the branches with the fewest tasks first, -1 for the most tasks first
     */
    private static PlacementNode findFirst(
            Collection<PlacementNode> nodes,
            List<SpreadLabel> labels,
            TaskRequirements service,
            Comparator<PlacementNode> order,
            int sign,
            Predicate<PlacementNode> condition) {
        if (labels.isEmpty()) {
            return findFirst(nodes, order, condition);
        }
        return splitByFirstLabel(nodes, labels).stream()
                .sorted(Comparator.comparingLong(branch -> sign * countTasks(branch, service)))
                .map(branch -> findFirst(branch, remainingLabels(labels), service, order, sign, condition))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the first node in the given order that meets the condition, or null. The condition is expensive, so it is
     * evaluated only for nodes that sort before the best node so far.
     */
    private static PlacementNode findFirst(
            Collection<PlacementNode> nodes, Comparator<PlacementNode> order, Predicate<PlacementNode> condition) {
        PlacementNode best = null;
        for (PlacementNode node : nodes) {
            if ((best == null || order.compare(node, best) < 0) && condition.test(node)) {
                best = node;
            }
        }
        return best;
    }

    private static Collection<List<PlacementNode>> splitByFirstLabel(
            Collection<PlacementNode> nodes, List<SpreadLabel> labels) {
        return nodes.stream()
                .collect(Collectors.groupingBy(node -> labels.get(0).valueOn(node.node())))
                .values();
    }

    private static Collection<PlacementNode> sameBranch(
            PlacementNode node, Collection<PlacementNode> nodes, List<SpreadLabel> labels) {
        String value = labels.get(0).valueOn(node.node());
        return nodes.stream()
                .filter(other -> labels.get(0).valueOn(other.node()).equals(value))
                .toList();
    }

    private static long countTasks(Collection<PlacementNode> nodes, TaskRequirements service) {
        return nodes.stream()
                .mapToLong(node -> node.active(service.serviceId()))
                .sum();
    }

    private static List<SpreadLabel> remainingLabels(List<SpreadLabel> labels) {
        return labels.subList(1, labels.size());
    }

    /** Evens out the total number of tasks per node by moving tasks of the given services. */
    private void balanceNodes(List<TaskRequirements> services) {
        Collection<PlacementNode> nodes = simulation.nodes();
        Set<PlacementNode> nodesWithoutMove = new HashSet<>();
        for (PlacementNode from = fullest(nodes, nodesWithoutMove);
                isOverloaded(from, nodes);
                from = fullest(nodes, nodesWithoutMove)) {
            if (!moveOneTask(from, nodes, services)) {
                nodesWithoutMove.add(from);
            }
        }
    }

    private static boolean isOverloaded(PlacementNode node, Collection<PlacementNode> nodes) {
        PlacementNode emptiest = findFirst(nodes, EMPTIEST_FIRST, other -> PlacementNode.isAvailable(other.node()));
        return node != null && emptiest != null && node.activeTasks() - emptiest.activeTasks() > 1;
    }

    private static PlacementNode fullest(Collection<PlacementNode> nodes, Set<PlacementNode> nodesWithoutMove) {
        return findFirst(nodes, EMPTIEST_FIRST.reversed(), node -> !nodesWithoutMove.contains(node));
    }

    /** @return whether a task was moved to a node with at least two fewer tasks */
    private boolean moveOneTask(PlacementNode from, Collection<PlacementNode> nodes, List<TaskRequirements> services) {
        List<TaskRequirements> movableServices = services.stream()
                .filter(service -> simulation.hasMovableTask(service, from))
                .toList();
        PlacementNode to = findFirst(
                nodes,
                EMPTIEST_FIRST,
                node -> movableServices.stream().anyMatch(service -> improvesBalance(from, node, service)));
        if (to == null) {
            return false;
        }
        movableServices.stream()
                .filter(service -> improvesBalance(from, to, service))
                .findFirst()
                .ifPresent(service -> simulation.move(service, from, to));
        return true;
    }

    private boolean improvesBalance(PlacementNode from, PlacementNode to, TaskRequirements service) {
        return to.activeTasks() <= from.activeTasks() - 2
                && to.active(service.serviceId()) < from.active(service.serviceId())
                && service.spreadLabels().stream()
                        .allMatch(label -> label.valueOn(to.node()).equals(label.valueOn(from.node())))
                && simulation.canAccept(service, to);
    }
}
