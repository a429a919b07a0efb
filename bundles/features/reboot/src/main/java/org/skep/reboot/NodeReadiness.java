package org.skep.reboot;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.NodeRules;
import org.skep.rules.SlotHealth;
import org.skep.rules.SlotHealth.State;
import org.skep.rules.UpgradeOrder;
import org.skep.rules.placement.DrainReplacement;
import org.skep.rules.placement.Replacement;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.Verdict;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.View;

/** Finds what the reboot of one node must wait for. Each method returns a clause for users, or empty. */
record NodeReadiness(View view, Consensus.Status raft, Node node, Instant now) {

    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(20);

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
                .filter(member -> !member.nodeId().equals(node.getId()) && raft.isCaughtUpVoter(member.nodeId()))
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
                        node.getRole() == NodeRole.NODE_ROLE_MANAGER && !raft.isCaughtUpVoter(node.getId()),
                        "the manager has not rejoined the quorum"));
    }

    /** Finds a task or a volume that the drain has failed to move, or a moved task whose replacement has failed. */
    Optional<String> drainFailure(Map<String, Integer> workingSlots) {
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
                .or(() -> workingSlots.keySet().stream()
                        .sorted()
                        .filter(id ->
                                services(Map.of(id, workingSlots.get(id)), true).isPresent())
                        .flatMap(id -> slots(id, task -> task.getDrainedNodeId().equals(node.getId())))
                        .filter(slot -> slot.state() == State.FAILED)
                        .map(SlotHealth::reason)
                        .findFirst());
    }

    /** @param withData whether to include the tasks that run until the drain is forced */
    Optional<String> tasks(boolean withData) {
        DrainRules rules = new DrainRules(view);
        return liveTasks()
                .filter(task -> (withData || !rules.waitsForNode(task) && !rules.outlastsReplicas(task))
                        && !cannotConfirmStop(task))
                .map(task -> "task " + TaskNames.of(task) + " is still on the node")
                .min(Comparator.naturalOrder());
    }

    /** A broken runtime never reports that a task has stopped. The reboot stops the task, and may repair the runtime. */
    private boolean cannotConfirmStop(Task task) {
        Duration gracePeriod = Times.duration(task.getSpec().getContainer().getStopGracePeriod());
        return !NodeRules.isHealthy(node)
                && !VolumeUse.isActive(task)
                && now.isAfter(Times.instant(task.getMeta().getUpdatedAt()).plus(gracePeriod));
    }

    /** Returns the tasks that have to run again after the reboot. */
    private Replacement replacement(boolean moveVolumes) {
        return DrainReplacement.forReboot(
                view,
                liveTasks()
                        .filter(task -> task.getDesiredState() == TaskState.RUNNING
                                && task.getStatus().getState() == TaskState.RUNNING)
                        .toList(),
                moveVolumes);
    }

    /** @param lasting whether to ignore the dependencies that are starting */
    Optional<String> startConditions(boolean lasting) {
        return Optional.of(ReplacementCheck.withoutRequests().evaluate(replacement(false), now))
                .filter(verdict -> lasting ? verdict.isBlocked() : !verdict.isReady())
                .map(Verdict::describe);
    }

    /** Has the node pull the images of the tasks that return to it. */
    Optional<String> images(NodeRequestBroker broker, boolean moveVolumes) throws InterruptedException {
        try (ReplacementCheck check = new ReplacementCheck(broker)) {
            return Optional.of(check.await(() -> replacement(moveVolumes), PULL_TIMEOUT))
                    .filter(Verdict::isAboutPreparation)
                    .map(Verdict::describe);
        }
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

    /** Counts the working slots of each service that has a task on the node, by the service's ID. */
    Map<String, Integer> workingSlots() {
        return liveTasks().map(Task::getServiceId).distinct().collect(Collectors.toMap(id -> id, id -> (int) slots(id)
                .filter(slot -> slot.state() == State.HEALTHY || slot.state() == State.STARTING)
                .count()));
    }

    /**
     * Finds a service that has fewer healthy slots than before. Slots that were already broken do not count.
     *
     * @param mayWait whether a task may be pending, because the node is not active
     */
    Optional<String> services(Map<String, Integer> workingSlots, boolean mayWait) {
        for (Map.Entry<String, Integer> before : new TreeMap<>(workingSlots).entrySet()) {
            List<SlotHealth> slots = slots(before.getKey()).toList();
            List<SlotHealth> missing = slots.stream()
                    .filter(slot -> slot.state() != State.HEALTHY && !(mayWait && slot.state() == State.UNSCHEDULABLE))
                    .sorted(Comparator.comparing(SlotHealth::state))
                    .toList();
            if (!missing.isEmpty()
                    && (missing.get(0).state() == State.STARTING
                            || slots.size() - missing.size() < before.getValue())) {
                return Optional.of(missing.get(0).reason());
            }
        }
        return Optional.empty();
    }

    /** Returns all slots of a replicated service, and this node's slot of a global service. */
    private Stream<SlotHealth> slots(String serviceId) {
        return slots(serviceId, task -> true);
    }

    private Stream<SlotHealth> slots(String serviceId, Predicate<Task> selected) {
        return view.services().get(serviceId).stream()
                .flatMap(service -> view.tasks().ofService(serviceId).stream()
                        .filter(selected)
                        .filter(task -> service.getSpec().hasReplicated()
                                || service.getSpec().hasGlobal()
                                        && task.getNodeId().equals(node.getId()))
                        .collect(Collectors.groupingBy(Task::getSlot, TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .map(tasks -> new DrainRules(view).slotHealth(now).of(service, tasks)));
    }

    static Optional<String> problemIf(boolean holds, String problem) {
        return holds ? Optional.of(problem) : Optional.empty();
    }
}
