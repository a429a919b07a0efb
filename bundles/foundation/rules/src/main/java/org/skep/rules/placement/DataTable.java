package org.skep.rules.placement;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Annotations;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Ids;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.DataRow.Result;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.Outdated;
import org.skep.rules.StockEngine;
import org.skep.rules.volume.DataNode;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.GroupCache;
import org.skep.rules.volume.GroupCache.Group;
import org.skep.rules.volume.ImageVolumeRecords;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.NestedPaths;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.inventory.Drafts;

/** Predicts, with the scheduler's own rules, what an update, a drain and a node failure do to the data of services. */
public final class DataTable {
    /** What happens to a task as a whole. {@code MOVES} means that the task gets another node. */
    private record TaskResult(Result drain, Result failure, Optional<String> waitReason) {}

    private record GroupNodes(Group group, List<Node> nodes) {}

    /** The host path of a stopped service blocks only that service's own move. */
    private record GroupMove(Group group, String nodeId, boolean hasHostPath) {}

    private final View stored;
    private final Transaction draft;
    private final MountSearch search;
    private final GroupCache groups;
    private final DataWaits waits;

    // Each result takes time in proportion to the group, and is the same for all members.
    private final Map<Group, List<Node>> permittedNodes = new HashMap<>();
    private final Map<GroupNodes, Optional<String>> firstUsableNodes = new HashMap<>();
    private final Map<GroupMove, Boolean> movable = new HashMap<>();

    private DataTable(View view, Transaction draft, MountSearch search) {
        this.stored = view;
        this.draft = draft;
        this.search = search;
        this.groups = new GroupCache(draft);
        this.waits = new DataWaits(draft);
    }

    /**
     * Returns the rows in the order of the services. Asks the nodes for the services' host paths, and blocks meanwhile.
     *
     * @param view a view of the whole store
     */
    public static List<DataRow> of(View view, NodeRequestBroker broker, List<Service> services) {
        List<Task> tasks =
                services.stream().flatMap(service -> samples(view, service)).toList();
        Transaction draft = Drafts.of(view);
        tasks.forEach(task -> addVolumesOfSlot(draft, task));
        SourceGroup group = new SourceGroup(draft);
        List<Task> related = Stream.concat(
                        tasks.stream(),
                        tasks.stream()
                                .map(new GroupCache(draft)::of)
                                .distinct()
                                .flatMap(found -> found.members.stream()))
                .distinct()
                .toList();
        Set<String> names = related.stream()
                .flatMap(task -> SourceCheck.names(draft, task).stream())
                .collect(Collectors.toCollection(HashSet::new));
        // A volume on one node requires only that node's response.
        Set<Node> nodes =
                new HashSet<>(names.isEmpty() ? List.of() : view.nodes().all());
        tasks.stream()
                .flatMap(task -> group.required(task).stream())
                .filter(VolumeLocations::isTracked)
                .distinct()
                .forEach(volume -> {
                    names.add(Names.of(volume));
                    VolumeLocations.current(volume).forEach(location -> {
                        view.nodes().get(location.getNodeId()).ifPresent(nodes::add);
                        new DrainRules(view)
                                .anonymousVolumes(volume, location.getNodeId())
                                .forEach(names::add);
                    });
                });
        DataTable table = new DataTable(view, draft, new MountSearch(broker, nodes, names, Instant.now()).await());
        related.forEach(task -> HostPathSurvey.apply(table.draft, table.search, task));
        return tasks.stream().flatMap(table::rows).distinct().toList();
    }

    /** The scheduler creates the volume of a templated name only for a task. */
    private static void addVolumesOfSlot(Transaction draft, Task task) {
        for (Mount mount : VolumeUse.mounts(task.getSpec())) {
            new VolumeUse(draft)
                    .name(task, mount)
                    .filter(name -> VolumeUse.isStable(mount)
                            && draft.volumes().named(name).isEmpty())
                    .ifPresent(name -> draft.create(Volume.newBuilder()
                            .setId(Ids.random())
                            .setSpec(VolumeSpec.newBuilder()
                                    .setAnnotations(Annotations.newBuilder().setName(name))
                                    .setDriver(mount.getVolumeOptions().getDriverConfig()))
                            .build()));
        }
    }

    /** Returns the next task of one slot, or of each slot if the slots have different sources. */
    private static Stream<Task> samples(View view, Service service) {
        boolean differ = service.getSpec().getTask().getContainer().getMountsList().stream()
                .anyMatch(mount -> VolumeUse.isTemplate(mount) && VolumeUse.isStable(mount));
        List<Task> tasks = view.tasks().ofService(service.getId()).stream()
                .filter(VolumeUse::isActive)
                .sorted(Comparator.comparingLong(Task::getSlot))
                .limit(differ ? Long.MAX_VALUE : 1)
                .map(task -> VolumeUse.sampleTask(service, task.getSlot()).toBuilder()
                        .setNodeId(task.getNodeId())
                        .build())
                .toList();
        return tasks.isEmpty() ? Stream.of(VolumeUse.sampleTask(service, 1)) : tasks.stream();
    }

    private Stream<DataRow> rows(Task task) {
        Sources sources = new Sources(draft);
        List<Mount> mounts = task.getSpec().getContainer().getMountsList().stream()
                .filter(mount -> sources.classify(task, mount) != MountKind.NO_DATA || isOnlyOnOneNode(task, mount))
                .toList();
        Map<String, Boolean> anonymous = anonymousVolumes(task);
        if (mounts.isEmpty() && anonymous.isEmpty()) {
            return Stream.empty();
        }
        TaskResult result = predict(task);
        return Stream.concat(
                mounts.stream().map(mount -> row(task, mount, result)),
                anonymous.entrySet().stream()
                        .map(volume -> anonymousRow(task, volume.getKey(), volume.getValue(), result)));
    }

    /** A path that tasks only read has a row if the path keeps the tasks on their node. */
    private boolean isOnlyOnOneNode(Task task, Mount mount) {
        Task.Builder reader = task.toBuilder();
        reader.getSpecBuilder().getContainerBuilder().clearMounts().addMounts(mount);
        List<Node> permitted = draft.nodes().all().stream()
                .filter(node -> PlacementNode.isAvailable(node) && Outdated.meetsConstraints(node, task.getSpec()))
                .toList();
        return permitted.size() > 1
                && !new Sources(draft).isGlobal(task)
                && usable(List.of(reader.build()), permitted).count() == 1;
    }

    /** Returns by target whether an update renews the volume. Only a node can report that, because it depends on the image. */
    private Map<String, Boolean> anonymousVolumes(Task task) {
        Map<String, Boolean> renewed = new TreeMap<>();
        reportingTasks(task)
                .flatMap(other -> other.getStatus().getAnonymousVolumesList().stream())
                .filter(volume -> !volume.getUnused())
                .forEach(volume -> renewed.put(HostPaths.normalize(volume.getTarget()), volume.getRenewed()));
        task.getSpec().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() != Mount.Type.VOLUME || VolumeUse.isNamed(mount))
                .forEach(mount -> renewed.remove(HostPaths.normalize(mount.getTarget())));
        return renewed;
    }

    /** Returns the service's active tasks that have reported their anonymous volumes, and the newest such task. */
    private Stream<Task> reportingTasks(Task task) {
        List<Task> started = stored.tasks().ofService(task.getServiceId()).stream()
                .filter(other -> other.getStatus().getReportsAnonymousVolumes())
                .sorted(LogPosition.OLDEST_TASK_FIRST)
                .toList();
        return started.stream().filter(other -> VolumeUse.isActive(other) || other.equals(started.getLast()));
    }

    private TaskResult predict(Task task) {
        Optional<String> restore = new VolumeUse(draft)
                .findHold(task)
                .filter(Volume::hasPendingRestore)
                .map(VolumeLocations::describeHold);
        if (restore.isPresent() || new Sources(draft).isGlobal(task)) {
            return new TaskResult(Result.WAITS, Result.WAITS, restore);
        }
        SourceGroup group = new SourceGroup(draft);
        Group members = groups.of(task);
        List<Node> permitted = permittedNodes.computeIfAbsent(
                members,
                _ -> draft.nodes().all().stream()
                        .filter(node -> members.members.stream()
                                .allMatch(member -> Outdated.meetsConstraints(node, member.getSpec())))
                        .toList());
        DataNode data = group.findNode(task);
        String nodeId = data instanceof DataNode.Recorded recorded
                ? recorded.locations().get(0).getNodeId()
                : task.getNodeId().isEmpty() ? firstUsable(members, permitted).orElse("") : task.getNodeId();
        List<Node> others = permitted.stream()
                .filter(node -> !node.getId().equals(nodeId) && PlacementNode.isAvailable(node))
                .filter(node -> !StockEngine.runsOn(node) || !ImageVolumeRecords.hasStoredVolumes(task, draft))
                .toList();
        boolean hasDestination = firstUsable(members, others).isPresent();
        Optional<String> waitReason = findWaitReason(task, data);
        List<Volume> required = group.required(task);
        if (required.isEmpty()) {
            return hasDestination
                    ? new TaskResult(Result.MOVES, Result.MOVES, waitReason)
                    : new TaskResult(others.isEmpty() ? Result.WAITS : Result.BLOCKS, Result.WAITS, waitReason);
        }
        if (waitReason.isPresent()
                || required.stream().anyMatch(volume -> VolumeLocations.policy(volume) == RelocatePolicy.WAIT)) {
            return new TaskResult(Result.WAITS, Result.WAITS, waitReason);
        }
        boolean canMove = movable.computeIfAbsent(
                new GroupMove(members, nodeId, required.stream().anyMatch(Volume::hasHostPath)),
                move -> canMove(task, move));
        return new TaskResult(hasDestination && canMove ? Result.MOVES : Result.BLOCKS, Result.WAITS, waitReason);
    }

    private boolean canMove(Task task, GroupMove move) {
        // The rules of a drain apply to data that exists.
        for (Task member : move.group().members) {
            Task started = member.toBuilder().setNodeId(move.nodeId()).build();
            new SourceRecords(draft).assign(started, Set.of());
            new SourceRecords(draft).start(started);
        }
        return new DrainRules(draft)
                .findMoveObstacle(
                        task, move.nodeId(), name -> search.state(name, move.nodeId()) == HostPathState.PATH_PRESENT)
                .isEmpty();
    }

    private Optional<String> firstUsable(Group group, List<Node> nodes) {
        return firstUsableNodes.computeIfAbsent(
                new GroupNodes(group, nodes), _ -> usable(group.members, nodes).findFirst());
    }

    /** Returns the IDs of the nodes that have the paths of all the tasks. */
    private Stream<String> usable(List<Task> tasks, List<Node> nodes) {
        List<String> ids = nodes.stream().map(Node::getId).toList();
        Set<String> lacking = tasks.stream()
                .flatMap(task -> new SourceCheck(draft, search, task).findProblems(ids).keySet().stream())
                .collect(Collectors.toSet());
        return ids.stream().filter(id -> !lacking.contains(id));
    }

    /** Returns why the service's next task would wait although no node is drained or down. */
    private Optional<String> findWaitReason(Task task, DataNode data) {
        if (data instanceof DataNode.Undecided undecided) {
            return Optional.of(undecided.reason());
        }
        if (!(data instanceof DataNode.Recorded recorded)) {
            return Optional.of("no node meets the service's constraints")
                    .filter(any -> draft.nodes().all().stream()
                            .noneMatch(node -> Outdated.meetsConstraints(node, task.getSpec())));
        }
        return waits.find(task, recorded).or(() -> findMissingData(task, recorded));
    }

    /** The scheduler does not search for a volume on one node, because the node checks the volume at the start. */
    private Optional<String> findMissingData(Task task, DataNode.Recorded recorded) {
        VolumeLocation location = recorded.locations().getFirst();
        if (location.hasDirectory()
                && VolumeLocations.isTracked(recorded.volume())
                && search.state(Names.of(recorded.volume()), location.getNodeId()) == HostPathState.PATH_MISSING) {
            return Optional.of("the volume was deleted on node " + VolumeLocations.nodeName(location) + "; "
                    + waits.advice(task, recorded.volume()).all());
        }
        SourceCheck check = new SourceCheck(draft, search, task);
        return Optional.of(check.findProblems(List.of(location.getNodeId())).values())
                .filter(problems -> !problems.isEmpty())
                .map(check::explain);
    }

    private DataRow row(Task task, Mount mount, TaskResult result) {
        Sources sources = new Sources(draft);
        MountKind kind = sources.classify(task, mount);
        Optional<Source> source = sources.find(task, mount).filter(any -> VolumeUse.isStable(mount));
        Result elsewhere = kind.isLocal() ? Result.STARTS_EMPTY : Result.KEEPS;
        boolean isRequired = source.filter(Source::isRequired).isPresent();
        boolean hasTwoWriters = overlaps(task)
                && !mount.getReadonly()
                && (kind.isLocal() || new VolumeUse(draft).isSingleSlot(task, mount));
        DataRow.Builder row = newRow(task, mount.getTarget(), result, elsewhere)
                .setType(
                        source.filter(Source::isPath).isPresent() || mount.getType() == Mount.Type.BIND
                                ? DataRow.Type.HOST_PATH
                                : DataRow.Type.VOLUME)
                .setSource(source.map(Source::name).orElse(mount.getSource()))
                .setShared(kind == MountKind.SHARED)
                .setSeparate(kind == MountKind.PER_NODE
                        || isRequired && waits.hasSeveralRecords(source.get().volume()))
                .addAllNodes(kind == MountKind.SHARED ? List.of() : nodes(task, source));
        if (isRequired && result.drain() == Result.MOVES) {
            row.setDrain(Result.MOVES);
        }
        if (row.getUpdate() != Result.WAITS
                && (mount.getSource().matches(".*\\.Task\\.(ID|Name).*")
                        || kind.isLocal() && leavesInUpdate(task, result))) {
            row.setUpdate(Result.STARTS_EMPTY);
        } else if (row.getUpdate() != Result.WAITS && hasTwoWriters) {
            row.setUpdate(Result.TWO_WRITERS);
        }
        String note = source.filter(Source::isRequired)
                .map(path -> new NestedPaths(draft).describe(path.volume()))
                .filter(text -> !text.isEmpty())
                .map(text -> "the path" + text + " is on one node; ")
                .orElse("");
        return row.setRemedy(result.waitReason()
                        .orElseGet(
                                () -> note + DataRemedies.of(row, source, sources.isGlobal(task), overlapRemedy(task))))
                .build();
    }

    private DataRow anonymousRow(Task task, String target, boolean isRenewed, TaskResult result) {
        DataRow.Builder row = newRow(task, target, result, Result.STARTS_EMPTY)
                .setType(DataRow.Type.ANONYMOUS)
                .setSeparate(!new VolumeUse(draft).isSingleSlot(task, Mount.getDefaultInstance()))
                .addAllNodes(
                        names(reportingTasks(task).flatMap(other -> stored.nodes().get(other.getNodeId()).stream())));
        if (row.getUpdate() != Result.WAITS && (isRenewed || overlaps(task) || leavesInUpdate(task, result))) {
            row.setUpdate(Result.STARTS_EMPTY);
        }
        return row.setRemedy((overlaps(task) && !isRenewed
                                ? "to keep the data in an update, " + overlapRemedy(task) + "; "
                                : "")
                        + "to keep the data, mount a named volume at " + target
                        + ", and copy the existing files to that volume")
                .build();
    }

    /** @param elsewhere what the task finds on another node */
    private static DataRow.Builder newRow(Task task, String target, TaskResult result, Result elsewhere) {
        return DataRow.newBuilder()
                .setService(Sources.serviceName(task))
                .setTarget(target)
                .setUpdate(result.waitReason().isPresent() ? Result.WAITS : Result.KEEPS)
                .setDrain(result.drain() == Result.MOVES ? elsewhere : result.drain())
                .setFailure(result.failure() == Result.MOVES ? elsewhere : result.failure());
    }

    /** Returns whether a replica can change its node, and its own node cannot take the replacement. */
    private boolean leavesInUpdate(Task task, TaskResult result) {
        ServiceSpec spec =
                draft.services().get(task.getServiceId()).orElseThrow().getSpec();
        boolean lacksRoom = overlaps(task)
                && (task.getSpec().getPlacement().getMaxReplicas() > 0
                        || !PublishedPorts.onHost(spec.getEndpoint().getPortsList())
                                .isEmpty());
        return result.failure() == Result.MOVES
                && (lacksRoom
                        || liveNodes(task)
                                .anyMatch(node -> !PlacementNode.isAvailable(node)
                                        || !Outdated.meetsConstraints(node, task.getSpec())));
    }

    /** Returns whether an update or a rollback starts a task while the replica's old task runs. */
    private boolean overlaps(Task task) {
        return !overlapRemedy(task).isEmpty();
    }

    private String overlapRemedy(Task task) {
        return DataRemedies.ofOverlap(
                draft.services().get(task.getServiceId()).orElseThrow().getSpec());
    }

    /** Reads the stored records, because the draft has the nodes that a prediction has assumed. */
    private List<String> nodes(Task task, Optional<Source> source) {
        List<String> own =
                source
                        .filter(Source::isRequired)
                        .flatMap(found -> stored.volumes().get(found.volume().getId()))
                        .stream()
                        .flatMap(volume -> VolumeLocations.records(volume).stream())
                        .filter(record -> record.containsServices(Sources.serviceName(task)))
                        .map(VolumeLocations::nodeName)
                        .toList();
        if (own.size() == 1) {
            return own;
        }
        return source.filter(Source::isRequired).isPresent()
                        && new SourceGroup(stored).findNode(task) instanceof DataNode.Recorded recorded
                ? List.of(VolumeLocations.nodeName(recorded.locations().get(0)))
                : names(liveNodes(task));
    }

    private static List<String> names(Stream<Node> nodes) {
        return nodes.map(Names::of).distinct().sorted().toList();
    }

    private Stream<Node> liveNodes(Task task) {
        return stored.tasks().ofService(task.getServiceId()).stream()
                .filter(other -> VolumeUse.isActive(other) && VolumeUse.isLive(other))
                .flatMap(other -> stored.nodes().get(other.getNodeId()).stream());
    }
}
