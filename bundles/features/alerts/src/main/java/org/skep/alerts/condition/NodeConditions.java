package org.skep.alerts.condition;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.skep.alerts.AlertSettings;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.ManagerHealth;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.FailureText;

/** Finds the conditions of nodes and managers in one view. */
public final class NodeConditions {

    public static final String NODE_DOWN = "node-down";

    private static final int MAX_OLD_COPIES = 5;
    private static final Duration DELAY = Duration.ofMinutes(1);

    /** Long enough for the restart of a manager, and for adding a second and a third manager. */
    private static final Duration QUORUM_DELAY = Duration.ofMinutes(5);

    private static final int CAPACITY_PERCENT = 80;

    private final SwarmView view;
    private final Set<String> lostNodeIds;
    private final ConditionList conditions;

    NodeConditions(SwarmView view, Set<String> lostNodeIds, ConditionList conditions) {
        this.view = view;
        this.lostNodeIds = lostNodeIds;
        this.conditions = conditions;
    }

    /** @param stuckServices returns the names of the services that are stuck because of a node, by the node's ID */
    void check(List<NodeInfo> nodes, Function<String, List<String>> stuckServices) {
        ManagerHealth managers = view.managers();
        boolean noneMayFail = managers.voters() > 1 && managers.mayFail() <= 0;
        int diskLimit = AlertSettings.diskPercent(view);
        boolean managerLost = false;
        for (NodeInfo node : nodes) {
            String name = node.hostname().isEmpty() ? node.id() : node.hostname();
            boolean lost = lostNodeIds.contains(node.id());
            if (lost) {
                managerLost |= node.manager();
                checkDown(name, node.manager() && noneMayFail, stuckServices.apply(node.id()));
            }
            if (node.drained()) {
                checkDrain(name, node.id());
            }
            node.problem().ifPresent(problem -> {
                String summary = "Node " + name + " cannot start tasks: " + problem;
                conditions.addUnless(
                        node.down() || node.drained(),
                        new Condition("node-unhealthy", name, Optional.empty(), Severity.CRITICAL, summary, DELAY));
            });
            int diskPercent = node.diskUsedPercent().orElse(0);
            if (diskPercent >= diskLimit) {
                String summary =
                        "The disk of node " + name + " is about " + diskPercent + "% full" + describeOldCopies(node);
                conditions.addUnless(node.down(), warning("disk-nearly-full", name, summary, DELAY));
            }
        }
        if (noneMayFail) {
            String summary = "The swarm loses its quorum if a manager fails: %s of %s managers are reachable"
                    .formatted(managers.reachable(), managers.voters());
            conditions.addUnless(managerLost, warning("no-manager-may-fail", "swarm", summary, QUORUM_DELAY));
        }
        checkCapacity(managers);
    }

    private void checkDown(String name, boolean endangersQuorum, List<String> stuckServices) {
        String summary = "Node " + name + " is down";
        if (endangersQuorum) {
            summary += "; the swarm loses its quorum if another manager fails";
        }
        if (!stuckServices.isEmpty()) {
            summary += "; stuck services: " + String.join(", ", stuckServices);
        }
        conditions.add(new Condition(NODE_DOWN, name, Optional.empty(), Severity.CRITICAL, summary, DELAY));
    }

    private void checkDrain(String name, String nodeId) {
        SortedMap<String, String> failures = new TreeMap<>();
        view.drainFailures(nodeId).forEach((volume, error) -> failures.put("volume " + volume, error));
        view.blockedTasks(nodeId).forEach((task, error) -> failures.put("task " + task, error));
        if (!failures.isEmpty()) {
            String summary = "The drain of node " + name + " cannot move " + failures.firstKey()
                    + (failures.size() > 1 ? " and " + (failures.size() - 1) + " more" : "") + ": "
                    + FailureText.describe(failures.get(failures.firstKey()), "node drain " + name);
            conditions.add(warning("drain-blocked", name, summary, Duration.ZERO));
        }
    }

    private void checkCapacity(ManagerHealth managers) {
        long percent = managers.limitBytes() > 0 ? managers.usedBytes() * 100 / managers.limitBytes() : 0;
        if (percent >= CAPACITY_PERCENT) {
            String summary = "The swarm's state uses " + percent + "% of the smallest manager's capacity";
            conditions.add(warning("capacity-nearly-full", "swarm", summary, DELAY));
        }
    }

    private static Condition warning(String type, String subject, String summary, Duration delay) {
        return new Condition(type, subject, Optional.empty(), Severity.WARNING, summary, delay);
    }

    private static String describeOldCopies(NodeInfo node) {
        List<String> owners = node.oldCopyOwners();
        return owners.isEmpty()
                ? ""
                : ". It has old copies of "
                        + String.join(", ", owners.subList(0, Math.min(MAX_OLD_COPIES, owners.size())))
                        + "; \"old-copy ls\" lists all, and \"old-copy rm\" deletes them";
    }
}
