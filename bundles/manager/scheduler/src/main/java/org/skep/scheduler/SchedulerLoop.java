package org.skep.scheduler;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.InvalidConstraintException;
import org.skep.rules.SpecsInUse;
import org.skep.rules.StartOrder;
import org.skep.rules.migration.StateMigration;
import org.skep.rules.placement.PendingReason;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.scheduler.selection.NodeSelector;
import org.skep.scheduler.strategy.StrategyException;
import org.skep.scheduler.strategy.StrategyRegistry;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/**
 * Assigns pending tasks to nodes. A task that fits nowhere gets the reason in its status, and is retried after changes
 * that may let the task fit.
 */
final class SchedulerLoop implements Reconciler {

    private final Store store;
    private final StrategyRegistry strategies;
    private final NodeRequestBroker broker;
    private final Map<String, Task> stoppedBeforeAssignment = new LinkedHashMap<>();
    /** The node of each task that has freed its room since the last pass, by the task's ID. */
    private final Map<String, String> freedBy = new HashMap<>();

    private final Set<String> nodesWithFreedCapacity = new LinkedHashSet<>();
    /** The tasks that an operation on a volume has stopped. The index counts them until their replacements may start. */
    private final Map<String, Task> heldTasks = new LinkedHashMap<>();

    private Timers timers;
    private VolumeScheduling volumes;
    private NodeIndex index = new NodeIndex();
    private PendingTasks pendingTasks = new PendingTasks();
    private RecentFailures failures = new RecentFailures();

    SchedulerLoop(Store store, StrategyRegistry strategies, NodeRequestBroker broker) {
        this.store = store;
        this.broker = broker;
        this.strategies = strategies;
        this.volumes = new VolumeScheduling(store, broker);
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        if (StateMigration.isDue(view)) {
            // No task may be placed by incomplete records while older managers keep the feature level low.
            store.update(tx -> {
                StateMigration.apply(tx);
                return null;
            });
        }
        index = NodeIndex.of(view);
        heldTasks.clear();
        pendingTasks = new PendingTasks();
        failures = RecentFailures.of(view, timers.now());
        stoppedBeforeAssignment.clear();
        nodesWithFreedCapacity.clear();
        volumes.close();
        volumes = new VolumeScheduling(store, broker);
        view.tasks().all().forEach(this::classify);
        view.tasks().all().forEach(volumes.recorder()::found);
        schedule(view);
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        for (Change change : changes) {
            switch (change.kind()) {
                case NODE -> nodeChanged((Node) change.before(), (Node) change.after());
                case TASK -> taskChanged((Task) change.before(), (Task) change.after());
                case SERVICE -> {
                    pendingTasks.retryDependents();
                    volumes.retryWaiting();
                }
                // The only other watched kind is VOLUME.
                default -> {
                    pendingTasks.invalidateRequirements();
                    volumes.volumeChanged((Volume) change.after());
                }
            }
        }
        schedule(view);
    }

    /** Retries the tasks that use the named strategy. */
    void onStrategyAdded(String name) {
        timers.after(Duration.ZERO, () -> {
            pendingTasks.retry(group -> group.requirementsMatch(
                    requirements -> requirements.strategy().equals(name)));
            schedule(store.view());
        });
    }

    /** Stops using the strategy. */
    void onStrategyRemoved(PlacementStrategy strategy) {
        index.removePools(strategy);
    }

    /** Returns the node index itself, not a copy. */
    NodeIndex index() {
        return index;
    }

    private void nodeChanged(Node before, Node after) {
        if (after == null) {
            index.removeNode(before.getId());
        } else {
            index.put(after);
            if (before != null
                    && !before.getDescription()
                            .getLocalDataDriversList()
                            .containsAll(after.getDescription().getLocalDataDriversList())) {
                volumes.recorder().localDataDeclared(after.getId());
            }
        }
        if (before == null || after == null || affectsFilters(before, after)) {
            pendingTasks.retry(group -> true);
            volumes.nodeChanged();
            pendingTasks.retryOnNode(before == null ? after.getId() : before.getId());
            pendingTasks.retryDependents();
        }
    }

    /** Returns whether the node changed in a way that a filter could detect. */
    private static boolean affectsFilters(Node before, Node after) {
        return before.getStatus().getState() != after.getStatus().getState()
                || !before.getStatus().getAddr().equals(after.getStatus().getAddr())
                || before.getRole() != after.getRole()
                || !before.getSpec().equals(after.getSpec())
                || !before.getDescription().equals(after.getDescription());
    }

    private void taskChanged(Task before, Task after) {
        if (after == null) {
            index.removeTask(before.getId());
            pendingTasks.remove(before.getId());
            stoppedBeforeAssignment.remove(before.getId());
        } else {
            failures.recordIfFailed(before, after);
            volumes.recorder().changed(before, after);
            indexAndClassify(after);
        }
        if (before != null && new VolumeUse(store.view()).mustStop(before)) {
            heldTasks.put(before.getId(), before);
        }
        if (before != null && freesCapacity(before, after)) {
            nodesWithFreedCapacity.add(before.getNodeId());
            freedBy.put(before.getId(), before.getNodeId());
        }
        if (before == null || after == null || !hasSameState(before, after)) {
            pendingTasks.retryDependents();
        }
    }

    private static boolean hasSameState(Task before, Task after) {
        return before.getStatus().getState() == after.getStatus().getState()
                && before.getDesiredState() == after.getDesiredState()
                && before.getStatus().getBootId().equals(after.getStatus().getBootId());
    }

    private static boolean freesCapacity(Task before, Task after) {
        return PlacementNode.holdsResources(before) && (after == null || !PlacementNode.holdsResources(after))
                || PlacementNode.active(before) && (after == null || !PlacementNode.active(after));
    }

    private void indexAndClassify(Task task) {
        index.put(task);
        classify(task);
    }

    /** Files a pending task under the tasks to schedule, or under the tasks to shut down if it should not run. */
    private void classify(Task task) {
        boolean pending = task.getStatus().getState() == TaskState.PENDING;
        if (pending && PlacementNode.active(task)) {
            pendingTasks.put(task);
        } else {
            pendingTasks.remove(task.getId());
        }
        if (pending && !PlacementNode.active(task)) {
            stoppedBeforeAssignment.put(task.getId(), task);
        } else {
            stoppedBeforeAssignment.remove(task.getId());
        }
    }

    private void schedule(View view) throws InterruptedException {
        failures.expire(timers.now());
        Set<String> released = keepRoomOfHeldTasks(view);
        TaskPlacer placer = new TaskPlacer(index, strategies, failures);
        retryWhereCapacityFreed(placer);
        volumes.beforePass(timers.now(), this::classify);
        SchedulingDecisions decisions = new SchedulingDecisions(store, timers.now());
        stoppedBeforeAssignment.values().forEach(decisions::shutDown);
        stoppedBeforeAssignment.clear();
        StartOrder startOrder = new StartOrder(view);
        List<PendingGroup> groups = new ArrayList<>(pendingTasks.takeDirty());
        // The room that an operation has freed belongs to the replacement, not to a task that has waited longer.
        groups.sort(Comparator.comparing((PendingGroup group) -> view.services()
                        .get(group.groupKey().key().id())
                        .filter(service -> SpecsInUse.isUpdating(service) || released.contains(service.getId()))
                        .isEmpty())
                .thenComparing(group -> !group.hasReplacements())
                .thenComparing(
                        group -> !group.hasReturningTasks(view) || !new DrainRules(view).needsData(group.first()))
                .thenComparing(group -> !group.groupKey().isPinned() && !group.hasReturningTasks(view)));
        for (PendingGroup group : groups) {
            if (!group.blocked()) {
                startOrder.obstacle(group.first()).ifPresent(reason -> pendingTasks.blockOnDependencies(group, reason));
            }
            if (!group.blocked() && group.hasReplacements()) {
                takeFreedRoom(group, view, placer, decisions);
            }
        }
        freedBy.clear();
        groups.removeIf(PendingGroup::isEmpty);
        for (PendingGroup group : groups) {
            if (group.waitingForDependencies()) {
                group.takeTasksToUpdate()
                        .forEach(task -> decisions.recordDependencyWait(
                                task, group.reason().text()));
            } else {
                place(group, view, placer, decisions);
            }
        }
        // The index already counts the dropped assignments, so restore those tasks from the store.
        for (Task droppedAssignment : decisions.commit()) {
            index.removeTask(droppedAssignment.getId());
            store.view().tasks().get(droppedAssignment.getId()).ifPresent(this::indexAndClassify);
        }
        volumes.afterPass(index, timers, () -> schedule(store.view()));
    }

    /** @return the IDs of the services whose tasks may start again */
    private Set<String> keepRoomOfHeldTasks(View view) {
        Set<String> released = new HashSet<>();
        for (Task task : List.copyOf(heldTasks.values())) {
            if (new VolumeUse(view).mustStop(task)) {
                index.put(task);
            } else {
                heldTasks.remove(task.getId());
                view.tasks().get(task.getId()).ifPresentOrElse(index::put, () -> index.removeTask(task.getId()));
                nodesWithFreedCapacity.add(task.getNodeId());
                released.add(task.getServiceId());
            }
        }
        return released;
    }

    private void retryWhereCapacityFreed(TaskPlacer placer) {
        if (nodesWithFreedCapacity.isEmpty()) {
            return;
        }
        volumes.retryWaiting();
        nodesWithFreedCapacity.forEach(pendingTasks::retryOnNode);
        pendingTasks.retry(group -> group.hasReplacements()
                || group.requirementsMatch(requirements ->
                        nodesWithFreedCapacity.stream().anyMatch(node -> placer.canTake(node, requirements))));
        nodesWithFreedCapacity.clear();
    }

    /** Assigns each task that has waited for the room of its old task. Only the rules for data place tasks with mounts. */
    private void takeFreedRoom(PendingGroup group, View view, TaskPlacer placer, SchedulingDecisions decisions) {
        for (Task task : group.all()) {
            String nodeId = freedBy.get(task.getStatus().getWaitsFor());
            if (nodeId != null
                    && !VolumeScheduling.hasData(task, view)
                    && placer.canTake(nodeId, group.requirements(view))) {
                index.put(decisions.assign(task, index.get(nodeId).orElseThrow()));
                pendingTasks.remove(task.getId());
            }
        }
    }

    private void place(PendingGroup group, View view, TaskPlacer placer, SchedulingDecisions decisions) {
        if (!group.blocked()) {
            PendingReason reason = assignTasks(group, view, placer, decisions);
            if (!group.isEmpty()) {
                pendingTasks.block(group, reason);
            }
        }
        ReplacedTasks replaced = new ReplacedTasks(view, index);
        for (Task task : group.takeTasksToUpdate()) {
            if (!replaced.of(task).isEmpty()) {
                group.markAsReplacement(task);
            }
            decisions.recordReason(task, group.reason(), group.findBlockingTask(task, replaced));
        }
    }

    /** @return the reason why tasks remain pending; empty if all were assigned */
    private PendingReason assignTasks(PendingGroup group, View view, TaskPlacer placer, SchedulingDecisions decisions) {
        try {
            TaskRequirements requirements = group.requirements(view);
            volumes.place(group, requirements, index, failures, placer, decisions)
                    .forEach(task -> pendingTasks.remove(task.getId()));
            NodeSelector selector = placer.selector(group.groupKey(), requirements, group.first(), view);
            Deque<Task> replacements = new ArrayDeque<>();
            if (group.hasReplacements()) {
                group.all().stream()
                        .filter(task -> !task.getStatus().getWaitsFor().isEmpty())
                        .forEach(replacements::add);
            }
            while (!group.isEmpty()) {
                Task task = replacements.isEmpty() ? group.first() : replacements.remove();
                PlacementNode node = selector.next();
                if (node == null) {
                    return placer.explainFailure(group.groupKey(), requirements);
                }
                index.put(decisions.assign(task, node));
                pendingTasks.remove(task.getId());
            }
            return PendingReason.of("");
        } catch (InvalidConstraintException | StrategyException e) {
            return PendingReason.of(e.getMessage());
        }
    }

    @Override
    public String toString() {
        return "scheduler";
    }
}
