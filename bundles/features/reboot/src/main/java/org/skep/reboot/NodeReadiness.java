package org.skep.reboot;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.placement.SlotHealth;
import org.skep.protocol.upgrade.UpgradeOrder;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.View;
import org.skep.store.volume.DrainRules;
import org.skep.store.volume.VolumeLease;
import org.skep.store.volume.VolumeUse;

/** Finds what the reboot of one node must wait for. Each method returns a clause for users, or empty. */
record NodeReadiness(View view, Consensus.Status raft, Node node, Instant now) {

    /** Writes continue meanwhile, so a manager is never completely up to date. */
    private static final long MAX_LOG_LAG = 1_000;

    Optional<String> connection() {
        return problemIf(node.getStatus().getState() != NodeStatus.State.READY, "the node is not connected");
    }

    Optional<String> upgrade() {
        return problemIf(
                view.cluster()
                        .filter(cluster -> UpgradeOrder.underWay(cluster.getUpgrade()))
                        .isPresent(),
                "an upgrade is in progress");
    }

    /** Returns whether the other managers would lack a quorum even if all of them were reachable. */
    static boolean losesQuorum(Consensus.Status raft, String nodeId) {
        return Quorum.of(raft, member -> !member.nodeId().equals(nodeId)).voters()
                < Quorum.of(raft).needed();
    }

    Optional<String> quorum(Reboot.Step step) {
        long others = raft.members().stream()
                .filter(member -> !member.nodeId().equals(node.getId()) && isActive(member))
                .count();
        boolean accepted = step.losesQuorum() && losesQuorum(raft, node.getId());
        return problemIf(
                !accepted && others < Quorum.of(raft).needed(),
                "the other managers would have no quorum, because only " + others + " of them can be reached");
    }

    Optional<String> health() {
        String problem = node.getDescription().getProblem();
        return problemIf(!problem.isEmpty(), problem)
                .or(() -> problemIf(
                        node.getRole() == NodeRole.NODE_ROLE_MANAGER
                                && raft.members().stream()
                                        .noneMatch(member -> member.nodeId().equals(node.getId()) && isActive(member)),
                        "the manager has not rejoined the quorum"));
    }

    private boolean isActive(Consensus.Member member) {
        return member.voter()
                && (member.nodeId().equals(raft.self())
                        || member.reachable() && raft.commitIndex() - member.matchIndex() < MAX_LOG_LAG);
    }

    /** @param withData whether to include the tasks that run until the drain is forced */
    Optional<String> tasks(boolean withData) {
        DrainRules rules = new DrainRules(view);
        return rules.blockedTasks(node.getId()).stream()
                .map(task -> "task " + TaskNames.of(task) + " cannot move: "
                        + task.getDrainFailure().getError())
                .findFirst()
                .or(() -> rules.failedVolumes(node.getId()).stream()
                        .map(volume -> "volume " + Names.of(volume) + " cannot move: "
                                + volume.getMove().getError())
                        .findFirst()
                        .filter(failure -> !node.getSpec().getForceDrain()))
                .or(() -> liveTasks()
                        .filter(task -> withData || !rules.waitsForNode(task))
                        .map(task -> "task " + TaskNames.of(task) + " is still on the node")
                        .min(Comparator.naturalOrder()));
    }

    private Stream<Task> liveTasks() {
        return view.tasks().onNode(node.getId()).stream()
                .filter(task -> !task.getServiceId().isEmpty() && VolumeUse.isLive(task));
    }

    Optional<String> volumes() {
        return view.volumes().all().stream()
                .filter(volume -> !VolumeLease.isIdle(volume)
                        && (VolumeLocations.isCurrentOn(volume, node.getId())
                                || VolumeLocations.isMoving(volume)
                                        && volume.getMove().getToNodeId().equals(node.getId())))
                .map(volume -> "volume " + Names.of(volume) + " is busy")
                .findFirst();
    }

    /** Returns the services with tasks on the node. A service that is already broken must not stop the reboot. */
    List<String> workingServices() {
        return liveTasks()
                .map(Task::getServiceId)
                .distinct()
                .filter(id -> slots(id).allMatch(slot ->
                        slot.state() == SlotHealth.State.HEALTHY || slot.state() == SlotHealth.State.STARTING))
                .toList();
    }

    /** @param mayWait whether a task may be pending, because the node is not active */
    Optional<String> services(List<String> serviceIds, boolean mayWait) {
        return serviceIds.stream()
                .flatMap(this::slots)
                .filter(slot -> slot.state() != SlotHealth.State.HEALTHY
                        && !(mayWait && slot.state() == SlotHealth.State.UNSCHEDULABLE))
                .map(SlotHealth::reason)
                .findFirst();
    }

    /** Returns all slots of a replicated service, and this node's slot of a global service. */
    private Stream<SlotHealth> slots(String serviceId) {
        return view.services().get(serviceId).stream()
                .flatMap(service -> view.tasks().ofService(serviceId).stream()
                        .filter(task -> service.getSpec().hasReplicated()
                                || service.getSpec().hasGlobal()
                                        && task.getNodeId().equals(node.getId()))
                        .collect(Collectors.groupingBy(Task::getSlot, TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .map(tasks -> SlotHealth.of(service, tasks, now)));
    }

    static Optional<String> problemIf(boolean holds, String problem) {
        return holds ? Optional.of(problem) : Optional.empty();
    }
}
