package org.skep.scheduler.volume;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.NodeRules;
import org.skep.rules.placement.MountSearch;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.SourceCheck;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.store.View;

/** Ranks the nodes for a task that no record binds to a node. */
final class NodePreferences {
    private final SlotHistory slot;
    private final View view;
    private final Task task;
    private final TaskRequirements requirements;
    private final List<Task> members;
    private final List<Source> sources;
    private final Optional<String> ownNodeId;

    /** @param members the other services that will have to run on the chosen node */
    NodePreferences(SlotHistory slot, RecentFailures failures, TaskRequirements requirements, List<Task> members) {
        this.slot = slot;
        this.requirements = requirements;
        this.members = members;
        view = slot.view();
        task = slot.task();
        sources = new Sources(view)
                .of(task).stream().filter(source -> source.kind().isLocal()).toList();
        // A task stays with its data even if it keeps failing, but not on a faulty node on which it never started.
        ownNodeId = findOwnNodeId()
                .filter(id -> !failures.faultyNodes(requirements.key()).containsKey(id) || slot.hasStartedOn(id));
    }

    private Optional<String> findOwnNodeId() {
        // The name of such a volume depends on the node, or the volume has no object.
        boolean hasUnrecordedData = task.getSpec().getContainer().getMountsList().stream()
                .anyMatch(mount -> new Sources(view).find(task, mount).isEmpty()
                        && new Sources(view).classify(task, mount).isLocal());
        return locations()
                .filter(location -> Optional.ofNullable(
                                location.getServicesMap().get(Sources.serviceName(task)))
                        .filter(slots -> slots.getNumbersCount() == 0
                                || slots.getNumbersList().contains(task.getSlot()))
                        .isPresent())
                .map(VolumeLocation::getNodeId)
                .findFirst()
                .or(slot::nodeOfAnonymousData)
                .or(() -> slot.previous()
                        .map(Task::getNodeId)
                        .filter(id -> hasUnrecordedData
                                || locations()
                                        .anyMatch(
                                                location -> location.getNodeId().equals(id))));
    }

    private Stream<VolumeLocation> locations() {
        return sources.stream().flatMap(source -> VolumeLocations.inUse(source.volume()).stream());
    }

    boolean isOwn(PlacementNode node) {
        return ownNodeId.equals(Optional.of(node.nodeId()));
    }

    /** Returns whether another replica uses a separate source on each of the nodes. */
    boolean wouldShareACopy(List<PlacementNode> nodes) {
        return sources.stream().anyMatch(source -> source.kind() == MountKind.PER_NODE)
                && !nodes.isEmpty()
                && nodes.stream().allMatch(node -> !isOwn(node) && node.active(task.getServiceId()) > 0);
    }

    /** Returns a wait for the task's own node if that node is about to take tasks again. */
    Optional<DataPlacement.Blocked> findReturningNode(NodeIndex index) {
        Optional<Node> own =
                ownNodeId.flatMap(index::get).filter(PlacementNode::isKnown).map(PlacementNode::node);
        // An engine usually recovers soon, and has the volumes.
        boolean hasVolume = VolumeUse.mounts(task.getSpec()).stream()
                .anyMatch(mount -> new Sources(view).classify(task, mount).isLocal());
        return own.filter(node -> hasVolume && PlacementNode.isAvailable(node) && !NodeRules.isHealthy(node))
                .map(node -> waitFor(
                        node, "cannot start tasks: " + node.getDescription().getProblem()))
                .or(() -> own.filter(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN)
                        .map(node -> waitFor(node, "has yet to connect to the leader")))
                .or(() -> slot.previous()
                        .filter(new DrainRules(view)::waitsForNode)
                        .flatMap(previous -> view.nodes().get(previous.getNodeId()))
                        .map(node -> waitFor(node, "is rebooting")));
    }

    private static DataPlacement.Blocked waitFor(Node node, String state) {
        return new DataPlacement.Blocked(
                "the task's data is on node " + Names.of(node) + ", which " + state, node.getId());
    }

    /** Returns the best of the nodes, all of which can run the task. */
    List<PlacementNode> select(List<PlacementNode> nodes, MountSearch search) {
        List<PlacementNode> best = prefer(nodes, this::isOwn);
        for (Task member : members) {
            Set<String> lacking = new SourceCheck(view, search, member)
                    .findProblems(best.stream().map(PlacementNode::nodeId).toList())
                    .keySet();
            TaskRequirements required = TaskRequirements.of(member, view);
            best = prefer(best, node -> !lacking.contains(node.nodeId()) && NodeFilter.isSuitable(node, required));
        }
        for (Source source : sources) {
            best = select(best, source, search);
        }
        // A reader may already run with an empty directory, and would not see the files on another node.
        for (Task member : members) {
            for (Volume volume : new SourceGroup(view).required(member)) {
                best = prefer(
                        best,
                        node -> VolumeLocations.inUseOn(volume, node.nodeId()).isPresent());
            }
        }
        return best;
    }

    private List<PlacementNode> select(List<PlacementNode> nodes, Source source, MountSearch search) {
        Volume volume = source.volume();
        Predicate<PlacementNode> hasCopy =
                node -> VolumeLocations.inUseOn(volume, node.nodeId()).isPresent();
        if (source.kind() == MountKind.PER_NODE) {
            return prefer(
                    nodes,
                    node -> requirements.spreadLabels().isEmpty()
                            && node.active(task.getServiceId()) == 0
                            && hasCopy.test(node));
        }
        Predicate<PlacementNode> hasFiles =
                node -> search.state(source.name(), node.nodeId()) == HostPathState.PATH_PRESENT;
        boolean startsEmpty = volume.getStartsEmptyList().contains(Sources.serviceName(task))
                || VolumeLocations.records(volume).isEmpty()
                        && !VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED)
                                .isEmpty();
        if (startsEmpty) {
            // The operator has given up the data, and older files must not take its place.
            return prefer(nodes, node -> !hasFiles.test(node) && !hasOtherData(volume, node));
        }
        List<PlacementNode> recorded = prefer(
                nodes,
                node -> VolumeLocations.records(volume).stream()
                        .anyMatch(record -> record.getNodeId().equals(node.nodeId())));
        return prefer(prefer(recorded, hasFiles), hasCopy);
    }

    private static boolean hasOtherData(Volume volume, PlacementNode node) {
        return VolumeLocations.find(volume, node.nodeId())
                .filter(location -> !location.getPerNode() && !VolumeLocations.isUnusable(location))
                .isPresent();
    }

    private static List<PlacementNode> prefer(List<PlacementNode> nodes, Predicate<PlacementNode> preference) {
        List<PlacementNode> preferred = nodes.stream().filter(preference).toList();
        return preferred.isEmpty() ? nodes : preferred;
    }
}
