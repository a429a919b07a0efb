package org.skep.orchestrator.upgrade;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.RestartRules;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.rules.SpecsInUse;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.View;

/** Finds the conditions that block the next step of an upgrade. */
record UpgradeHealth(View view, Upgrade upgrade, Consensus.Status raftStatus) {

    /** Returns the first reason why the given nodes must not restart yet, or an empty string. */
    String findBlocker(List<Node> nodesToRestart) {
        return Stream.<Stream<String>>of(
                        view.nodes().all().stream().flatMap(node -> checkNode(node).stream()),
                        nodesToRestart.stream().flatMap(node -> checkQuorum(node).stream()),
                        view.services().all().stream().flatMap(service -> checkService(service).stream()))
                .flatMap(blockers -> blockers)
                .findFirst()
                .orElse("");
    }

    /** Returns whether all of these nodes are managers that do not currently contribute to quorum. */
    boolean areInactiveManagers(List<Node> nodes) {
        return nodes.stream()
                .allMatch(node -> node.getRole() == NodeRole.NODE_ROLE_MANAGER && !isActiveManager(node.getId()));
    }

    /** Returns the IDs of the services that have fewer running tasks than desired. */
    static List<String> degradedServices(View view) {
        return view.services().all().stream()
                .filter(service -> describeMissingTasks(view, service).isPresent())
                .map(Service::getId)
                .toList();
    }

    /**
     * Returns the reason why the node blocks the next step, if any. The node reports its upgrade status in
     * {@code next_version}, where {@code ready} is the version that the node has prepared for a restart.
     */
    private Optional<String> checkNode(Node node) {
        String targetVersion = upgrade.getTo().getVersion();
        boolean restarting = upgrade.getRestartingList().contains(node.getId());
        boolean upgraded = node.getDescription().getSkepVersion().equals(targetVersion);
        String problem = node.getDescription().getNextVersion().getProblem();
        if (node.getStatus().getState() == NodeStatus.State.DOWN) {
            return restarting
                    ? Optional.of(Names.of(node) + " has been down since its restart was requested")
                    : Optional.empty();
        }
        if (!upgraded && !problem.isEmpty()) {
            return Optional.of(Names.of(node) + ": " + problem);
        }
        if (!upgraded && restarting) {
            return Optional.of(Names.of(node) + " has not restarted with " + targetVersion + " yet");
        }
        if (node.getStatus().getState() != NodeStatus.State.READY) {
            return Optional.of(Names.of(node) + " has not connected yet");
        }
        if (!upgraded && !node.getDescription().getNextVersion().getReady().equals(targetVersion)) {
            return Optional.of(Names.of(node) + " does not have " + targetVersion + " yet");
        }
        if (upgraded && node.getDescription().getNextVersion().getStarting()) {
            return Optional.of(Names.of(node) + " is not ready in " + targetVersion + " yet");
        }
        boolean restartRequested =
                restarting || upgraded && upgrade.getStoppingList().contains(node.getId());
        return restartRequested && node.getRole() == NodeRole.NODE_ROLE_MANAGER && !isActiveManager(node.getId())
                ? Optional.of(Names.of(node) + " has not rejoined the quorum yet")
                : Optional.empty();
    }

    private boolean isActiveManager(String nodeId) {
        return nodeId.equals(raftStatus.self()) || raftStatus.isCaughtUpVoter(nodeId);
    }

    /**
     * Returns a blocker if too few other managers are reachable for this manager to restart. The other managers must
     * form a quorum, or else all be reachable: a swarm with one or two managers always loses quorum briefly during a
     * restart.
     */
    private Optional<String> checkQuorum(Node node) {
        Quorum otherManagers = Quorum.of(raftStatus, member -> !member.nodeId().equals(node.getId()));
        boolean canRestart = otherManagers.reachable() >= Quorum.of(raftStatus).needed()
                || otherManagers.reachable() == otherManagers.voters();
        return node.getRole() != NodeRole.NODE_ROLE_MANAGER || canRestart
                ? Optional.empty()
                : Optional.of(Names.of(node) + " cannot restart because only " + otherManagers.reachable() + " of "
                        + otherManagers.voters() + " other managers can be reached");
    }

    /**
     * Returns a blocker if the service is missing tasks. Services that were already degraded before the first step
     * ({@code Upgrade.lacking}) are ignored.
     */
    private Optional<String> checkService(Service service) {
        return upgrade.getSteps() == 0 || upgrade.getLackingList().contains(service.getId())
                ? Optional.empty()
                : describeMissingTasks(view, service);
    }

    private static Optional<String> describeMissingTasks(View view, Service service) {
        boolean longRunning =
                service.getSpec().hasReplicated() || service.getSpec().hasGlobal();
        if (!longRunning || service.getPendingDelete() || SpecsInUse.isUpdating(service)) {
            return Optional.empty();
        }
        Collection<Slot> slots = Slot.of(service, view).values();
        List<Slot> unfinished = slots.stream()
                .filter(slot -> !RestartRules.isDone(slot.newest()))
                .toList();
        long desired = service.getSpec().hasReplicated()
                ? service.getSpec().getReplicated().getReplicas() - (slots.size() - unfinished.size())
                : unfinished.stream()
                        .filter(slot ->
                                slot.activeTasks().stream().anyMatch(task -> !TaskStates.isNodeDown(task, view)))
                        .count();
        long running = unfinished.stream()
                .flatMap(slot -> slot.activeTasks().stream())
                .filter(task -> TaskStates.isRunning(task) && !TaskStates.isNodeDown(task, view))
                .count();
        return running < desired
                ? Optional.of("service " + service.getSpec().getAnnotations().getName() + " runs " + running + " of "
                        + desired + " tasks")
                : Optional.empty();
    }
}
