package org.skep.scheduler.volume;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.advice.RecoveryAdvice;
import org.skep.protocol.placement.Constraint;
import org.skep.protocol.placement.NodeRules;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.scheduler.selection.VolumeAffinity;
import org.skep.store.View;
import org.skep.store.placement.FilterRejections;
import org.skep.store.placement.NodeFilter;
import org.skep.store.placement.PlacementNode;
import org.skep.store.placement.TaskRequirements;
import org.skep.store.volume.DrainRules;
import org.skep.store.volume.MountSources;
import org.skep.store.volume.VolumeUse;

/** Decides where a pending task must run, or why it must wait, because of the data in its volumes. */
public final class DataPlacement {
    public sealed interface Decision {}

    /** The task may run on any node. */
    public record Anywhere() implements Decision {}

    public record OnNode(PlacementNode node) implements Decision {}

    /** The leader is still searching the nodes for existing data, which takes a moment. */
    public record Searching() implements Decision {}

    /** An operation on a volume, or a conflict of its name, keeps the task stopped. */
    public record Held(String reason) implements Decision {}

    /** The node with the data cannot take the task. */
    public record Blocked(String reason, String nodeId) implements Decision {}

    private final View view;
    private final VolumeUse use;
    private final NodeIndex index;
    private final VolumeAffinity affinity;

    /** For each volume that replicas share, the locations that this pass has not tried yet. */
    private final Map<String, Iterator<VolumeLocation>> untriedLocations = new HashMap<>();

    private final Map<String, List<Volume>> restoredByServiceId = new HashMap<>();

    public DataPlacement(View view, NodeIndex index, RecentFailures failures) {
        this.view = view;
        this.use = new VolumeUse(view);
        this.index = index;
        this.affinity = new VolumeAffinity(view, index, failures);
    }

    public Decision decide(Task task, TaskRequirements requirements) {
        RestoredVolumes restored = restoredVolumes(task);
        Optional<Volume> held = use.findHold(task).or(restored::findHold);
        if (held.isPresent()) {
            return held(held.get());
        }
        Optional<String> conflict = new VolumeNameConflicts(use).find(task);
        if (conflict.isPresent()) {
            return new Held(conflict.get());
        }
        if (!task.getNodeId().isEmpty()) {
            return new Anywhere();
        }
        if (use.volumes(task).stream()
                .anyMatch(volume -> VolumeLocations.isTracked(volume)
                        && !volume.getSearched()
                        && (volume.getRestored() || !isFromEarlierVersion(volume)))) {
            return new Searching();
        }
        List<Volume> own = ownVolumesWithData(task);
        if (own.isEmpty() && !restored.copies().isEmpty()) {
            return placeWithRestoredData(restored.copies(), requirements);
        }
        // After a restore of the swarm, the slot's last task may be older than the data on another node.
        boolean decided = own.stream().noneMatch(Volume::getUndecided);
        Optional<String> previousNodeId = new MountSources(view)
                .lastNodeOfVolumes(task)
                .or(() -> affinity.findPreviousTask(task).map(Task::getNodeId))
                .filter(id -> decided);
        Optional<PlacementNode> previous = (decided && affinity.hasLocalData(task)
                        ? affinity.findPreviousNode(task, requirements)
                        : Optional.<PlacementNode>empty())
                .filter(node -> own.stream().allMatch(volume -> VolumeLocations.isCurrentOn(volume, node.nodeId())));
        if (previous.isPresent()) {
            return new OnNode(previous.get());
        }
        // An engine usually recovers soon, so even a task that could start without its data waits.
        Optional<Node> unhealthy = previousNodeId
                .filter(id -> affinity.hasLocalData(task)
                        && own.stream().allMatch(volume -> VolumeLocations.isCurrentOn(volume, id)))
                .flatMap(view.nodes()::get)
                .filter(node -> PlacementNode.isAvailable(node) && !NodeRules.isHealthy(node));
        if (unhealthy.isPresent()) {
            return new Blocked(
                    "the task's data is on node " + Names.of(unhealthy.get()) + ", which cannot start tasks: "
                            + unhealthy.get().getDescription().getProblem(),
                    unhealthy.get().getId());
        }
        Optional<Node> rebooting = affinity.findPreviousTask(task)
                .filter(new DrainRules(view)::waitsForNode)
                .flatMap(other -> view.nodes().get(other.getNodeId()));
        if (rebooting.isPresent()) {
            return new Blocked(
                    "the task's data is on node " + Names.of(rebooting.get()) + ", which is rebooting",
                    rebooting.get().getId());
        }
        Optional<Volume> unsearched = findUnsearchedVolume(task);
        if (unsearched.isPresent()) {
            return awaitSearch(unsearched.get());
        }
        List<Volume> needed = own.stream()
                .filter(volume -> isNeeded(volume, task, previousNodeId, requirements))
                .toList();
        if (!needed.isEmpty()) {
            return placeWithData(task, needed, previousNodeId, requirements);
        }
        return own.stream()
                .flatMap(volume -> VolumeLocations.current(volume).stream())
                .flatMap(location -> available(location, requirements).stream())
                .findFirst()
                .or(() -> findUnusedSharedData(task, requirements))
                .<Decision>map(OnNode::new)
                .orElseGet(Anywhere::new);
    }

    private RestoredVolumes restoredVolumes(Task task) {
        // The other rules already keep a task with the volumes of its slot.
        List<Volume> volumes = VolumeUse.mounts(task.getSpec()).stream()
                        .allMatch(mount -> use.isSingleSlot(task, mount))
                ? List.of()
                : restoredByServiceId.computeIfAbsent(task.getServiceId(), id -> RestoredVolumes.find(task, view));
        return new RestoredVolumes(task, volumes, use);
    }

    private Decision placeWithRestoredData(List<RestoredVolumes.Copy> copies, TaskRequirements requirements) {
        RestoredVolumes.Copy first = copies.get(0);
        return copies.stream()
                .flatMap(copy -> available(copy.location(), requirements).stream())
                .min(Comparator.comparingInt(node -> node.active(requirements.serviceId())))
                .<Decision>map(OnNode::new)
                .orElseGet(() -> new Blocked(
                        explain(first.volume(), first.location(), requirements),
                        first.location().getNodeId()));
    }

    private static Held held(Volume volume) {
        String operation =
                volume.hasPendingRestore() ? "restore" : volume.getLock().getOperation();
        String obstacle = volume.getPendingRestore().getObstacle();
        return new Held("waiting for the " + operation + " of volume " + Names.of(volume)
                + (obstacle.isEmpty() ? "" : ": " + obstacle));
    }

    /** Finds a volume from an earlier version whose data may be on any node. */
    private Optional<Volume> findUnsearchedVolume(Task task) {
        return VolumeUse.mounts(task.getSpec()).stream()
                .filter(mount -> use.isSingleSlot(task, mount))
                .flatMap(mount -> use.volume(task, mount).stream())
                .filter(volume -> VolumeLocations.isTracked(volume)
                        && !volume.getSearched()
                        && VolumeLocations.current(volume).isEmpty())
                .findFirst();
    }

    private Decision awaitSearch(Volume volume) {
        String name = Names.of(volume);
        return view.nodes().all().stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .map(Node::getDescription)
                .filter(node -> node.getFeatureLevel() < FeatureLevel.VOLUME_DATA)
                .map(NodeDescription::getHostname)
                .min(Comparator.naturalOrder())
                .<Decision>map(host -> new Blocked(
                        "the data of volume " + name + " cannot be found until all nodes are upgraded, including "
                                + host + "; " + new RecoveryAdvice(volume).startEmpty(),
                        ""))
                .orElseGet(Searching::new);
    }

    private static boolean isFromEarlierVersion(Volume volume) {
        return VolumeLocations.policy(volume) == RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED;
    }

    private List<Volume> ownVolumesWithData(Task task) {
        return use.ownVolumes(task).stream()
                .filter(volume -> !VolumeLocations.current(volume).isEmpty())
                .toList();
    }

    /** Returns whether the task must not start without the volume's data. */
    private boolean isNeeded(Volume volume, Task task, Optional<String> previousNodeId, TaskRequirements requirements) {
        List<Node> nodes = candidates(volume, previousNodeId).stream()
                .flatMap(location -> view.nodes().get(location.getNodeId()).stream())
                .toList();
        boolean lost = nodes.stream().allMatch(node -> node.getStatus().getState() == NodeStatus.State.DOWN);
        // Services that are constrained to different nodes may use one name for their separate data.
        boolean belongsToOtherService = !nodes.isEmpty()
                && nodes.stream()
                        .noneMatch(node -> Constraint.allMet(
                                requirements.nodeRequirements().constraints(), node))
                && use.tasks(volume).stream()
                        .anyMatch(
                                other -> !other.getServiceId().equals(task.getServiceId()) && VolumeUse.isActive(other))
                && new MountSources(view).lastNodeOfVolumes(task).isEmpty()
                // A reader does not take the data from its only writer.
                && (use.isWrittenByOtherService(volume, task)
                        || VolumeUse.mounts(task.getSpec()).stream()
                                .allMatch(mount -> mount.getReadonly()
                                        || !use.volume(task, mount).equals(Optional.of(volume))))
                && previousNodeId
                        .filter(id -> VolumeLocations.isCurrentOn(volume, id))
                        .isEmpty();
        // A service can also begin to use a volume of which only another service has a copy on each node.
        boolean hasNoOwner = nodes.size() > 1
                && candidates(volume, previousNodeId).stream().allMatch(VolumeLocation::getPerNode)
                && use.isUsedByOtherService(volume, task);
        return volume.getSpec().getRelocate() != RelocatePolicy.EMPTY
                && !hasNoOwner
                && !(isFromEarlierVersion(volume) && lost)
                && !belongsToOtherService;
    }

    private static List<VolumeLocation> candidates(Volume volume, Optional<String> previousNodeId) {
        return VolumeLocations.candidates(volume, previousNodeId.orElse(""));
    }

    private Decision placeWithData(
            Task task, List<Volume> needed, Optional<String> previousNodeId, TaskRequirements requirements) {
        Volume first = needed.get(0);
        List<VolumeLocation> complete = candidates(first, previousNodeId).stream()
                .filter(location ->
                        needed.stream().allMatch(volume -> VolumeLocations.isCurrentOn(volume, location.getNodeId())))
                .toList();
        if (complete.isEmpty()) {
            return new Blocked(
                    "the volumes are on different nodes: "
                            + needed.stream()
                                    .map(volume -> Names.of(volume) + " on "
                                            + VolumeLocations.nodeName(candidates(volume, previousNodeId)
                                                    .get(0)))
                                    .collect(Collectors.joining(", "))
                            + "; bring them together with \"volume move\"",
                    "");
        }
        List<VolumeLocation> allowed = complete.stream()
                .filter(location -> mayMeetConstraints(location, requirements))
                .toList();
        if (hasSeparateData(allowed)) {
            String name = Names.of(first);
            return new Blocked(
                    "volume " + name + " has separate data on nodes "
                            + allowed.stream()
                                    .map(VolumeLocations::nodeName)
                                    .sorted()
                                    .collect(Collectors.joining(", "))
                            + "; choose the data with \"volume update " + name + " --use-node NODE\""
                            + (use.isWrittenByOtherService(first, task)
                                    ? ", or only this service's node with a constraint"
                                    : ""),
                    "");
        }
        return complete.stream()
                .flatMap(location -> available(location, requirements).stream())
                .findFirst()
                .or(() -> findDrainedNode(task, first, previousNodeId, requirements)
                        .filter(node -> complete.stream()
                                .anyMatch(copy -> copy.getNodeId().equals(node.nodeId()))))
                .<Decision>map(OnNode::new)
                .orElseGet(() -> new Blocked(
                        explain(first, complete.get(0), requirements),
                        complete.get(0).getNodeId()));
    }

    /** A slot that had no task on the drained node waits for the move instead, unless the move has failed. */
    private Optional<PlacementNode> findDrainedNode(
            Task task, Volume volume, Optional<String> previousNodeId, TaskRequirements requirements) {
        return index.get(volume.getMove().getFromNodeId())
                .filter(node -> DrainRules.hasFailed(volume) || previousNodeId.equals(Optional.of(node.nodeId())))
                .filter(node -> new DrainRules(view).mayStart(task, node.nodeId())
                        && NodeFilter.acceptsIfAvailable(node, requirements));
    }

    private boolean mayMeetConstraints(VolumeLocation location, TaskRequirements requirements) {
        return view.nodes()
                .get(location.getNodeId())
                .map(node -> Constraint.allMet(requirements.nodeRequirements().constraints(), node))
                .orElse(true);
    }

    private static boolean hasSeparateData(List<VolumeLocation> locations) {
        return locations.stream()
                .skip(1)
                .anyMatch(other ->
                        !VolumeLocations.isSameDirectory(locations.get(0).getData(), other.getData()));
    }

    private Optional<PlacementNode> available(VolumeLocation location, TaskRequirements requirements) {
        return index.get(location.getNodeId())
                .filter(node -> NodeFilter.findRejecting(node, requirements).isEmpty());
    }

    /** Finds a node that has data of a volume that replicas share, and no task of the service. */
    private Optional<PlacementNode> findUnusedSharedData(Task task, TaskRequirements requirements) {
        if (!requirements.spreadLabels().isEmpty()) {
            return Optional.empty();
        }
        for (Volume volume : affinity.localVolumes(task)) {
            Iterator<VolumeLocation> locations = untriedLocations.computeIfAbsent(
                    volume.getId(), id -> VolumeLocations.current(volume).iterator());
            while (locations.hasNext()) {
                Optional<PlacementNode> node = available(locations.next(), requirements)
                        .filter(found -> found.active(task.getServiceId()) == 0);
                if (node.isPresent()) {
                    return node;
                }
            }
        }
        return Optional.empty();
    }

    private String explain(Volume volume, VolumeLocation location, TaskRequirements requirements) {
        String name = Names.of(volume);
        String where = "the data of volume " + name + " is on node " + VolumeLocations.nodeName(location);
        RecoveryAdvice advice = new RecoveryAdvice(volume);
        String rejoined = "if the host has joined as a new node, use \"volume update " + name + " --use-node NODE\"; ";
        Optional<PlacementNode> info = index.get(location.getNodeId());
        if (info.isEmpty()) {
            return where + ", which was removed; if the host still exists, join it again; " + rejoined + advice.all();
        }
        Node node = info.get().node();
        if (node.getStatus().getState() != NodeStatus.State.READY) {
            return where + ", which is down; the task starts when the host returns; " + rejoined + advice.all();
        }
        if (VolumeLocations.isMoving(volume)) {
            return where + ", and is being moved";
        }
        String obstacle =
                switch (node.getSpec().getAvailability()) {
                    case DRAIN -> "is drained";
                    case PAUSE -> "is paused";
                    default ->
                        "cannot take the task: " + new FilterRejections(List.of(info.get()), requirements).explain();
                };
        String failure = DrainRules.hasFailed(volume)
                ? "; the move failed: " + volume.getMove().getError()
                : "";
        String move = VolumeLocations.isTracked(volume)
                ? "to move the data, run \"volume move " + name + " --to NODE\"; "
                : "";
        String activate = PlacementNode.isAvailable(node)
                ? ""
                : "to use the node, run \"node update --availability active " + Names.of(node) + "\"; ";
        return where + ", which " + obstacle + failure + "; " + activate + move + advice.startEmpty();
    }

    /** Returns the names of the volumes that the assigned task's node must not replace with empty volumes. */
    public static List<String> requiredVolumes(Task task, View view) {
        return new VolumeUse(view)
                .neededVolumes(task, task.getNodeId()).stream().map(Names::of).toList();
    }

    /** Returns the warning for an assigned task whose node lacks data that the slot used before; empty for none. */
    public static String warning(Task task, View view) {
        return new VolumeUse(view)
                .ownVolumes(task).stream()
                        .flatMap(volume -> warning(volume, task).stream())
                        .distinct()
                        .collect(Collectors.joining("; "));
    }

    private static Optional<String> warning(Volume volume, Task task) {
        String name = Names.of(volume);
        String without = "started without the data of volume " + name + ", which ";
        Optional<VolumeLocation> here = VolumeLocations.find(volume, task.getNodeId());
        if (!VolumeLocations.isCurrentOn(volume, task.getNodeId())) {
            return dataLeftBehind(volume, task)
                    .map(location -> without + "is on node " + VolumeLocations.nodeName(location))
                    .or(() -> here.filter(
                                    location -> location.getData().getMarker().hasOutdatedAt())
                            .map(location -> "started on outdated data of volume " + name));
        }
        // With the other policies, the node rejects the task.
        if (volume.getSpec().getRelocate() == RelocatePolicy.EMPTY
                && here.filter(VolumeLocations::isUnusable).isPresent()) {
            return here.map(location -> without
                    + (location.getData().getExists() ? "has left node " : "was deleted on node ")
                    + VolumeLocations.nodeName(location));
        }
        return volume.getRestored() || volume.getUndecided()
                ? Optional.of(
                        "the swarm was restored or forced to a new cluster, and another node may have newer data of volume "
                                + name)
                : Optional.empty();
    }

    private static Optional<VolumeLocation> dataLeftBehind(Volume volume, Task task) {
        return VolumeLocations.current(volume).stream()
                .findFirst()
                .or(() -> VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED).stream()
                        .filter(location -> !location.getNodeId().equals(task.getNodeId()))
                        .reduce((older, newer) -> newer));
    }
}
