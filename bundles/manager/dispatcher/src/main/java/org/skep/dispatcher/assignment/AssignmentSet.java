package org.skep.dispatcher.assignment;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.dispatcher.topology.PendingTopology;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentChange.AssignmentAction;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsMessage.Type;
import org.skep.protocol.Cluster;
import org.skep.protocol.Config;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.Secret;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.access.NodeAccess;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.upgrade.NextVersion;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.rules.RegistryAuthInjector;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.View;

/** Tracks the assignments that were sent to one node, and builds the numbered messages that update them. */
public final class AssignmentSet {

    private final String nodeId;
    private final PendingTopology pendingTopology;
    private final DeliveredResources resources;
    private final Map<String, Set<Dependency>> dependenciesByTask = new HashMap<>();
    private final Map<Dependency, Integer> referenceCounts = new HashMap<>();
    private final Set<String> sentTaskIds = new LinkedHashSet<>();
    // The plug-ins, upgrade instruction and access rules that were last sent to the node.
    private PluginList plugins = PluginList.getDefaultInstance();
    private NextVersion nextVersion = NextVersion.getDefaultInstance();
    private NodeAccess access = NodeAccess.getDefaultInstance();
    private long lastMessageNumber;

    public AssignmentSet(String nodeId, boolean takesResources, PendingTopology pendingTopology) {
        this.resources = new DeliveredResources(takesResources);
        this.nodeId = nodeId;
        this.pendingTopology = pendingTopology;
    }

    /** Builds a message with all of the node's assignments, including ended tasks that are still in the store. */
    public AssignmentsMessage complete(View view) {
        dependenciesByTask.clear();
        referenceCounts.clear();
        sentTaskIds.clear();
        pendingTopology.reset();
        List<AssignmentChange> changes = new ArrayList<>(resources.complete(view));
        for (Task task : view.tasks().onNode(nodeId)) {
            if (isAssigned(task)) {
                addTask(task, view, changes);
            }
        }
        return message(Type.COMPLETE, changes, view);
    }

    public boolean wasSent(String id) {
        return sentTaskIds.contains(id) || resources.wasSent(id);
    }

    /**
     * Builds a message with the node's changes, or returns empty if there are none.
     *
     * @param changes at most one change per task or resource
     */
    public Optional<AssignmentsMessage> incremental(View view, Collection<Change> changes) {
        List<AssignmentChange> updates = new ArrayList<>();
        for (Change change : changes) {
            if (change.kind() == Kind.PLUGIN_RESOURCE) {
                resources.update(change).ifPresent(updates::add);
                continue;
            }
            Task before = (Task) change.before();
            Task after = (Task) change.after();
            if (after == null) {
                removeTask(change.id(), updates);
            } else if (isAssigned(after) && (!sentTaskIds.contains(after.getId()) || needsResend(before, after))) {
                addTask(after, view, updates);
            } else if (isAssigned(after) && hasEnded(after)) {
                releaseDependencies(after.getId(), updates);
            }
        }
        return updates.isEmpty() && !pendingTopology.hasUpdates() && !hasNodeConfigChanges(view)
                ? Optional.empty()
                : Optional.of(message(Type.INCREMENTAL, updates, view));
    }

    /**
     * Returns whether the node's plug-ins, upgrade target version or user access rules differ from those last sent to
     * the node.
     */
    public boolean hasNodeConfigChanges(View view) {
        return pluginsDiffer(view) || !nextVersion(view).equals(nextVersion) || accessDiffers(view);
    }

    private boolean accessDiffers(View view) {
        return view.cluster()
                .filter(cluster -> !cluster.getAccess().equals(access.getAccess())
                        || cluster.getSpec().getRestrictOperators() != access.getRestrictOperators())
                .isPresent();
    }

    private boolean pluginsDiffer(View view) {
        return !plugins(view).equals(plugins);
    }

    private PluginList plugins(View view) {
        Cluster cluster = view.cluster().orElse(Cluster.getDefaultInstance());
        PluginList.Builder list = PluginList.newBuilder()
                .addAllDisabled(cluster.getDisabledPluginsList())
                .setSwitches(cluster.getPluginSwitches());
        cluster.getPluginsList().forEach(plugin -> list.addPlugins(PluginVersions.assignedTo(plugin, nodeId)));
        return list.build();
    }

    private NextVersion nextVersion(View view) {
        Upgrade upgrade = view.cluster().map(Cluster::getUpgrade).orElse(Upgrade.getDefaultInstance());
        return upgrade.hasFinishedAt() || !upgrade.hasTo()
                ? NextVersion.getDefaultInstance()
                : NextVersion.newBuilder()
                        .setRelease(upgrade.getTo())
                        .setNow(upgrade.getRestartingList().contains(nodeId))
                        .build();
    }

    private boolean isAssigned(Task task) {
        return task.getNodeId().equals(nodeId) && task.getStatus().getState().getNumber() >= TaskState.ASSIGNED_VALUE;
    }

    private static boolean hasEnded(Task task) {
        return task.getStatus().getState().getNumber() > TaskState.RUNNING_VALUE;
    }

    /**
     * Returns whether the node must receive the changed task. A change to the status alone is not sent, because the
     * node reported that status itself.
     */
    private static boolean needsResend(Task before, Task after) {
        return before == null
                || after.getStatus().getState() == TaskState.ASSIGNED
                || !withoutStatus(before).equals(withoutStatus(after));
    }

    private static Task withoutStatus(Task task) {
        return task.toBuilder().clearStatus().clearMeta().build();
    }

    private void addTask(Task task, View view, List<AssignmentChange> changes) {
        sentTaskIds.add(task.getId());
        if (hasEnded(task)) {
            releaseDependencies(task.getId(), changes);
        } else if (!dependenciesByTask.containsKey(task.getId())) {
            acquireDependencies(task, view, changes);
        }
        changes.add(change(
                AssignmentAction.UPDATE,
                Assignment.newBuilder()
                        .setTask(RegistryAuthInjector.inject(VolumeDriverInjector.inject(task, view), view))
                        .build()));
    }

    private void removeTask(String taskId, List<AssignmentChange> changes) {
        if (sentTaskIds.remove(taskId)) {
            changes.add(change(
                    AssignmentAction.REMOVE,
                    Assignment.newBuilder()
                            .setTask(Task.newBuilder().setId(taskId))
                            .build()));
        }
        releaseDependencies(taskId, changes);
    }

    private void acquireDependencies(Task task, View view, List<AssignmentChange> changes) {
        Set<Dependency> dependencies = Dependency.of(task);
        if (!dependencies.isEmpty()) {
            dependenciesByTask.put(task.getId(), Set.copyOf(dependencies));
        }
        for (Dependency dependency : dependencies) {
            if (referenceCounts.merge(dependency, 1, Integer::sum) == 1) {
                dependency.find(view).ifPresent(found -> changes.add(change(AssignmentAction.UPDATE, found)));
            }
        }
    }

    private void releaseDependencies(String taskId, List<AssignmentChange> changes) {
        Set<Dependency> dependencies = dependenciesByTask.remove(taskId);
        if (dependencies == null) {
            return;
        }
        for (Dependency dependency : dependencies) {
            if (referenceCounts.merge(dependency, -1, (count, step) -> count + step == 0 ? null : count + step)
                    == null) {
                changes.add(change(AssignmentAction.REMOVE, dependency.idOnly()));
            }
        }
    }

    private static AssignmentChange change(AssignmentAction action, Assignment assignment) {
        return AssignmentChange.newBuilder()
                .setAction(action)
                .setAssignment(assignment)
                .build();
    }

    private AssignmentsMessage message(Type type, List<AssignmentChange> changes, View view) {
        changes.addAll(pendingTopology.nextBatch());
        String appliesTo = lastMessageNumber == 0 ? "" : Long.toString(lastMessageNumber);
        lastMessageNumber++;
        AssignmentsMessage.Builder message = AssignmentsMessage.newBuilder();
        if (type == Type.COMPLETE || pluginsDiffer(view)) {
            plugins = plugins(view);
            message.setPlugins(plugins);
        }
        if (!nextVersion(view).equals(nextVersion)) {
            nextVersion = nextVersion(view);
            message.setNextVersion(nextVersion);
        }
        if (view.cluster().isPresent() && (type == Type.COMPLETE || accessDiffers(view))) {
            access = AccessFiles.of(view.cluster().get());
            message.setAccess(access);
        }
        return message.setType(type)
                .setAppliesTo(appliesTo)
                .setResultsIn(Long.toString(lastMessageNumber))
                .addAllChanges(changes)
                // The networks_told field is true once the node has received the complete network topology.
                .setNetworksTold(!pendingTopology.hasUpdates())
                .build();
    }

    /** A secret or config that tasks refer to. */
    private record Dependency(boolean secret, String id) {

        static Set<Dependency> of(Task task) {
            Set<Dependency> all = new LinkedHashSet<>();
            task.getSpec()
                    .getContainer()
                    .getSecretsList()
                    .forEach(ref -> all.add(new Dependency(/* secret= */ true, ref.getSecretId())));
            task.getSpec()
                    .getContainer()
                    .getConfigsList()
                    .forEach(ref -> all.add(new Dependency(/* secret= */ false, ref.getConfigId())));
            task.getSpec().getResourceReferencesList().forEach(ref -> {
                switch (ref.getResourceType()) {
                    case RESOURCE_TYPE_SECRET -> all.add(new Dependency(/* secret= */ true, ref.getResourceId()));
                    case RESOURCE_TYPE_CONFIG -> all.add(new Dependency(/* secret= */ false, ref.getResourceId()));
                    default -> {}
                }
            });
            return all;
        }

        /**
         * Returns the secret or config as an assignment, or empty if it does not exist. Internal secrets are never sent
         * to nodes.
         */
        Optional<Assignment> find(View view) {
            return secret
                    ? view.secrets()
                            .get(id)
                            .filter(found -> !found.getInternal())
                            .map(found ->
                                    Assignment.newBuilder().setSecret(found).build())
                    : view.configs()
                            .get(id)
                            .map(found ->
                                    Assignment.newBuilder().setConfig(found).build());
        }

        Assignment idOnly() {
            return secret
                    ? Assignment.newBuilder()
                            .setSecret(Secret.newBuilder().setId(id))
                            .build()
                    : Assignment.newBuilder()
                            .setConfig(Config.newBuilder().setId(id))
                            .build();
        }
    }
}
