package org.skep.rules;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.upgrade.Upgrade;

/**
 * The order of a rolling upgrade: first the workers, in batches of 10% of all workers, then the managers one at a time,
 * and the leader last. Nodes that are down are skipped.
 *
 * @param version the target version
 * @param leader the leader's node ID
 */
public record UpgradeOrder(String version, String leader) {

    /** Whether an upgrade is in progress. */
    public static boolean underWay(Upgrade upgrade) {
        return upgrade.hasTo() && !upgrade.hasFinishedAt();
    }

    /** Returns the nodes of each remaining step. */
    public List<List<Node>> steps(Collection<Node> nodes) {
        long workerCount = nodes.stream().filter(node -> !isManager(node)).count();
        int batchSize = (int) Math.max(1, workerCount / 10);
        List<List<Node>> steps = new ArrayList<>();
        nodes.stream().filter(this::needsUpgrade).sorted(order()).forEach(node -> {
            List<Node> currentStep = steps.isEmpty() ? List.of() : steps.getLast();
            if (currentStep.isEmpty() || currentStep.size() == batchSize || isManager(node)) {
                currentStep = new ArrayList<>();
                steps.add(currentStep);
            }
            currentStep.add(node);
        });
        return steps;
    }

    private boolean needsUpgrade(Node node) {
        return node.getStatus().getState() != NodeStatus.State.DOWN
                && !node.getDescription().getSkepVersion().equals(version);
    }

    private Comparator<Node> order() {
        return Comparator.comparing(UpgradeOrder::isManager)
                .thenComparing(node -> node.getId().equals(leader))
                .thenComparing(node -> node.getDescription().getHostname())
                .thenComparing(Node::getId);
    }

    private static boolean isManager(Node node) {
        return node.getRole() == NodeRole.NODE_ROLE_MANAGER;
    }
}
