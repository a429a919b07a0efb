package org.skep.scheduler.volume;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.Outdated;
import org.skep.rules.placement.DataWaits;
import org.skep.rules.placement.HostPathSurvey;
import org.skep.rules.placement.MountSearch;
import org.skep.rules.placement.NodeFilter;
import org.skep.rules.placement.PlacementNode;
import org.skep.rules.placement.SourceCheck;
import org.skep.rules.placement.TaskRequirements;
import org.skep.rules.volume.DataNode;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.ImageVolumeRecords;
import org.skep.rules.volume.SecondWriters;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.inventory.Drafts;

/**
 * Decides where a pending task must run, or why it must wait, because of its sources. An instance serves one scheduling
 * pass, and keeps the records of that pass in a draft, so that the tasks of one group get the same node.
 */
public final class DataPlacement {
    public sealed interface Decision {}

    /** The task's sources do not restrict its node, or no node is suitable for other reasons. */
    public record Anywhere() implements Decision {}

    /** @param nodes can all take the task, and are equally good for its data */
    public record Among(List<PlacementNode> nodes, SourceCheck check) implements Decision {}

    /** The leader is still searching the nodes for existing data, which takes a moment. */
    public record Searching() implements Decision {}

    /** An operation on a volume, a conflict of its name, or another writer keeps the task stopped. */
    public record Held(String reason) implements Decision {}

    /** @param nodeId the node with the data, if that node cannot take the task */
    public record Blocked(String reason, String nodeId) implements Decision {}

    /** A task as it is stored with its assignment. */
    public record Assignment(Task task, RecordEdits edits) {}

    private final Transaction draft;
    private final DataWaits waits;
    private final NodeIndex index;
    private final RecentFailures failures;
    private final MountSearches searches;
    private final Consumer<RecordEdits> surveys;
    private final Map<String, List<Volume>> restoredByServiceId = new HashMap<>();

    /** @param surveys receives the results of {@link HostPathSurvey}, which are stored even if the task waits */
    public DataPlacement(
            View view,
            NodeIndex index,
            RecentFailures failures,
            MountSearches searches,
            Consumer<RecordEdits> surveys) {
        this.draft = Drafts.of(view);
        this.waits = new DataWaits(draft);
        this.index = index;
        this.failures = failures;
        this.searches = searches;
        this.surveys = surveys;
    }

    public Decision decide(Task task, TaskRequirements requirements) {
        RestoredVolumes restored = restoredVolumes(task);
        VolumeUse use = new VolumeUse(draft);
        Optional<Decision> early = use.findHold(task)
                .or(restored::findHold)
                .map(VolumeLocations::describeHold)
                .or(() -> new VolumeNameConflicts(use).find(task))
                .or(() -> draft.services()
                        .get(task.getServiceId())
                        .flatMap(service -> SecondWriters.describeWait(draft, service)))
                .<Decision>map(Held::new)
                .or(() -> examine(task, List.of(task)));
        if (early.isPresent()) {
            return early.get();
        }
        DataNode node = new SourceGroup(draft).findNode(task);
        if (node instanceof DataNode.Unrecorded group && !group.members().isEmpty()) {
            early = examine(task, group.members());
            node = new SourceGroup(draft).findNode(task);
        }
        if (early.isPresent()) {
            return early.get();
        }
        if (node instanceof DataNode.Undecided undecided) {
            return new Blocked(undecided.reason(), "");
        }
        SlotHistory slot = new SlotHistory(draft, task);
        if (node instanceof DataNode.Recorded recorded) {
            return placeWithData(slot, requirements, recorded);
        }
        if (!task.getNodeId().isEmpty()) {
            return check(task, index.get(task.getNodeId()).stream().toList(), List.of(), (nodes, search) -> nodes);
        }
        if (!restored.copies().isEmpty()) {
            return placeWithData(
                    slot,
                    requirements,
                    new DataNode.Recorded(
                            restored.copies().get(0).volume(),
                            restored.copies().stream()
                                    .map(RestoredVolumes.Copy::location)
                                    .toList()));
        }
        return chooseNodes(slot, requirements, ((DataNode.Unrecorded) node).members());
    }

    /** Records the assigned task's node, and adds what the node must check. */
    public Assignment assign(Task task, SourceCheck check) {
        Task checked = task.toBuilder()
                .setVolumeWarning(StartWarnings.of(task, draft))
                .addAllRequiredVolumes(new VolumeUse(draft)
                        .neededVolumes(task, task.getNodeId()).stream()
                                .filter(HostPaths::isVolume)
                                .map(Names::of)
                                .toList())
                .addAllExpectedDirectories(SourceCheck.expectedDirectories(draft, task))
                .build();
        Set<String> created = check.createdPaths(task.getNodeId());
        searches.forget(task);
        RecordEdits edits = RecordEdits.of(draft, task, () -> new SourceRecords(draft).assign(task, created));
        return new Assignment(ImageVolumeRecords.addTo(checked, draft), edits);
    }

    /** Finds the existing data of new sources. Returns a decision if the task must wait for the nodes. */
    private Optional<Decision> examine(Task task, List<Task> users) {
        Sources sources = new Sources(draft);
        if (task.getNodeId().isEmpty()
                && users.stream()
                        .flatMap(user -> new VolumeUse(draft).volumes(user).stream())
                        .anyMatch(volume -> VolumeLocations.isTracked(volume) && !volume.getSearched())) {
            return Optional.of(new Searching());
        }
        List<Task> due = users.stream()
                .filter(user -> sources.of(user).stream().anyMatch(source -> HostPathSurvey.isDue(user, source)))
                .toList();
        if (due.isEmpty()) {
            return Optional.empty();
        }
        // After an election, the nodes must connect first.
        Optional<MountSearch> search = hasConnectingNode()
                ? Optional.empty()
                : searches.find(task, draft.nodes().all(), searchedNames(users));
        if (search.isEmpty()) {
            return Optional.of(new Searching());
        }
        for (Task user : due) {
            for (Source source : sources.of(user)) {
                Optional<Node> silent = new HostPathSurvey(draft, search.get()).findSilentNode(user, source);
                if (silent.isPresent()) {
                    return Optional.of(new Blocked(WaitReasons.silentNode(source, silent.get()), ""));
                }
            }
            surveys.accept(RecordEdits.of(draft, user, () -> HostPathSurvey.apply(draft, search.get(), user)));
        }
        return Optional.empty();
    }

    private Set<String> searchedNames(List<Task> tasks) {
        return tasks.stream()
                .flatMap(task -> SourceCheck.names(draft, task).stream())
                .collect(Collectors.toSet());
    }

    private RestoredVolumes restoredVolumes(Task task) {
        VolumeUse use = new VolumeUse(draft);
        // The other rules already keep a task with the volumes of its slot.
        List<Volume> volumes = VolumeUse.mounts(task.getSpec()).stream()
                        .allMatch(mount -> use.isSingleSlot(task, mount))
                ? List.of()
                : restoredByServiceId.computeIfAbsent(task.getServiceId(), id -> RestoredVolumes.find(task, draft));
        return new RestoredVolumes(task, volumes, use);
    }

    private Decision placeWithData(SlotHistory slot, TaskRequirements requirements, DataNode.Recorded recorded) {
        Task task = slot.task();
        String nodeId = recorded.locations().getFirst().getNodeId();
        Optional<String> wait = waits.find(task, recorded);
        if (wait.isPresent()) {
            return new Blocked(wait.get(), nodeId);
        }
        List<PlacementNode> nodes = recorded.locations().stream()
                .flatMap(location -> index.get(location.getNodeId()).stream())
                .filter(node -> task.getNodeId().isEmpty() || task.getNodeId().equals(node.nodeId()))
                .filter(node ->
                        slot.fits(node, requirements) || startsOnDrainedNode(slot, recorded, node, requirements))
                .toList();
        return nodes.isEmpty()
                ? new Blocked(new WaitReasons(waits, index).unavailableData(task, recorded, requirements), nodeId)
                : check(task, nodes, List.of(), (usable, search) -> usable);
    }

    /** A slot that had no task on the drained node waits for the move instead, unless the move has failed. */
    private boolean startsOnDrainedNode(
            SlotHistory slot, DataNode.Recorded recorded, PlacementNode node, TaskRequirements requirements) {
        return (DrainRules.hasFailed(recorded.volume()) || slot.wasOn(node))
                && new DrainRules(draft).mayStart(slot.task(), node.nodeId())
                && NodeFilter.acceptsIfAvailable(node, requirements);
    }

    private Decision chooseNodes(SlotHistory slot, TaskRequirements requirements, List<Task> members) {
        Task task = slot.task();
        NodePreferences preferences = new NodePreferences(slot, failures, requirements, members);
        Optional<Blocked> returning = preferences.findReturningNode(index);
        if (returning.isPresent()) {
            return returning.get();
        }
        List<PlacementNode> suitable = index.all().stream()
                .filter(node -> preferences.isOwn(node)
                        ? slot.fits(node, requirements)
                        : NodeFilter.findRejecting(node, requirements).isEmpty())
                .toList();
        List<PlacementNode> permitted = suitable.stream()
                .filter(node ->
                        members.stream().allMatch(member -> Outdated.meetsConstraints(node.node(), member.getSpec())))
                .toList();
        if (permitted.isEmpty() && !suitable.isEmpty()) {
            return new Blocked(
                    WaitReasons.noCommonNode(
                            new SourceGroup(draft).required(task).get(0)),
                    "");
        }
        // After an election, a free node may be about to connect.
        return preferences.wouldShareACopy(permitted) && hasConnectingNode()
                ? new Searching()
                : check(task, permitted, members, preferences::select);
    }

    private boolean hasConnectingNode() {
        return draft.nodes().all().stream().anyMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN);
    }

    /** Leaves out the nodes that lack a source, or have an old copy that must not serve. */
    private Decision check(
            Task task,
            List<PlacementNode> candidates,
            List<Task> members,
            BiFunction<List<PlacementNode>, MountSearch, List<PlacementNode>> preference) {
        Map<String, String> fenced = new HashMap<>();
        new VolumeUse(draft)
                .volumes(task)
                .forEach(volume -> VolumeLocations.fenced(volume)
                        .forEach(copy -> fenced.put(copy.getNodeId(), WaitReasons.oldCopy(volume, copy))));
        List<PlacementNode> nodes = candidates.stream()
                .filter(node -> !fenced.containsKey(node.nodeId()))
                .toList();
        if (nodes.isEmpty() && !candidates.isEmpty()) {
            return new Blocked(fenced.get(candidates.get(0).nodeId()), "");
        }
        List<Node> known = nodes.stream()
                .filter(PlacementNode::isKnown)
                .map(PlacementNode::node)
                .toList();
        if (known.isEmpty()) {
            return new Anywhere();
        }
        Optional<MountSearch> search = searches.find(
                task,
                known,
                searchedNames(Stream.concat(Stream.of(task), members.stream()).toList()));
        if (search.isEmpty()) {
            return new Searching();
        }
        SourceCheck check = new SourceCheck(draft, search.get(), task);
        Map<String, SourceCheck.Problem> problems =
                check.findProblems(known.stream().map(Node::getId).toList());
        List<PlacementNode> usable = nodes.stream()
                .filter(node -> !problems.containsKey(node.nodeId()))
                .toList();
        if (!usable.isEmpty()) {
            return new Among(preference.apply(usable, search.get()), check);
        }
        return problems.values().stream().allMatch(problem -> problem.cause() == SourceCheck.Cause.REJECTED)
                ? new Among(nodes, check)
                : new Blocked(check.explain(problems.values()), "");
    }
}
