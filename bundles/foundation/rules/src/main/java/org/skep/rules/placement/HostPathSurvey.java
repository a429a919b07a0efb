package org.skep.rules.placement;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.runtime.SharedPaths;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.HostPathUse;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.NodeRules;
import org.skep.rules.Outdated;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Store;
import org.skep.store.TableIndex;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;

/** Determines once for each service whether the operator has provided a host path, and whether the path is shared. */
public record HostPathSurvey(View view, MountSearch search) {
    private static final TableIndex<Volume> INCOMPLETE =
            TableIndex.matching(record -> record.getHostPath().getUsesMap().values().stream()
                    .anyMatch(use -> use.getStorage() == HostPathUse.Storage.UNKNOWN));

    public static boolean isDue(Task task, Source source) {
        return source.isPath() && use(task, source.volume()).getStorage() == HostPathUse.Storage.UNKNOWN;
    }

    static HostPathUse use(Task task, Volume record) {
        return record.getHostPath().getUsesOrDefault(task.getServiceId(), HostPathUse.getDefaultInstance());
    }

    /** Stores the results for the task's paths. */
    public static void apply(Transaction tx, MountSearch search, Task task) {
        task.getSpec().getContainer().getMountsList().forEach(mount -> apply(tx, search, task, mount));
    }

    private static void apply(Transaction tx, MountSearch search, Task task, Mount mount) {
        new Sources(tx)
                .find(task, mount)
                .filter(source -> isDue(task, source))
                .ifPresent(source -> SourceRecords.store(tx, new HostPathSurvey(tx, search).result(task, source)));
    }

    /**
     * Surveys the paths of services that have no pending task, as after an upgrade. Blocks until the nodes have responded.
     * A record whose node does not respond is left for a later call.
     */
    public static void completeAll(Store store, NodeRequestBroker broker) throws InterruptedException {
        View view = store.view();
        List<Volume> due = view.volumes().by(INCOMPLETE).stream()
                .filter(record -> VolumeLocations.records(record).stream()
                        .allMatch(location -> view.nodes()
                                .get(location.getNodeId())
                                .filter(MountSearch::canRespond)
                                .isPresent()))
                .filter(record -> !incompleteUsers(view, record).isEmpty())
                .toList();
        if (due.isEmpty()
                || view.nodes().all().stream()
                        .anyMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN)) {
            return;
        }
        Set<String> paths = due.stream().map(Names::of).collect(Collectors.toSet());
        MountSearch search = new MountSearch(broker, view.nodes().all(), paths, Instant.now()).await();
        Batches.update(store, due, (tx, record) -> {
            if (VolumeLocations.records(record).stream()
                    .allMatch(location ->
                            search.state(Names.of(record), location.getNodeId()) != HostPathState.PATH_UNKNOWN)) {
                incompleteUsers(tx, record).forEach(user -> apply(tx, search, user.task(), user.mount()));
            }
        });
    }

    /** Returns the users whose use is stored, but lacks the kind of storage. */
    private static List<VolumeUse.User> incompleteUsers(View view, Volume record) {
        return new VolumeUse(view)
                .users(record)
                .filter(user -> record.getHostPath().containsUses(user.task().getServiceId())
                        && use(user.task(), record).getStorage() == HostPathUse.Storage.UNKNOWN)
                .toList();
    }

    /** Returns the path's record with the service's use. */
    Volume result(Task task, Source source) {
        if (!isDue(task, source)) {
            return source.volume();
        }
        boolean isNew = !source.volume().getHostPath().containsUses(task.getServiceId());
        Volume.Builder record =
                (isNew && isUnused(source.volume()) ? withoutDeleted(source.volume()) : source.volume()).toBuilder();
        HostPathUse.Builder use = use(task, source.volume()).toBuilder().setStorage(storage(task, record.build()));
        if (isNew) {
            Volume known = record.build();
            use.setProvided(permittedNodes(task).anyMatch(node -> isProvidedOn(node, source, known)));
            // A later writer must not bind the readers of files that the operator has provided.
            use.setFollowsNestedWriters(source.kind() != MountKind.NO_DATA
                    || permittedNodes(task)
                            .noneMatch(
                                    node -> search.state(source.name(), node.getId()) == HostPathState.PATH_PRESENT));
        }
        source.volume().getHostPath().getUsesMap().keySet().stream()
                .filter(id -> view.services().get(id).isEmpty())
                .forEach(record.getHostPathBuilder()::removeUses);
        record.getHostPathBuilder().putUses(task.getServiceId(), use.build());
        return record.build();
    }

    /** Returns a node that has not responded, if Skep would otherwise create a path that this node may have. */
    public Optional<Node> findSilentNode(Task task, Source source) {
        boolean wouldCreate = isDue(task, source)
                && source.mayCreate()
                && !source.mayStartEmpty()
                && source.volume().getHostPath().getUsesCount() == 0
                && !use(task, result(task, source)).getProvided();
        return permittedNodes(task)
                .filter(node -> wouldCreate && MountSearch.canRespond(node) && NodeRules.isHealthy(node))
                .filter(node -> search.state(source.name(), node.getId()) == HostPathState.PATH_UNKNOWN)
                .findFirst();
    }

    private boolean isUnused(Volume record) {
        return record.getHostPath().getUsesMap().keySet().stream()
                .flatMap(id -> view.services().get(id).stream())
                .allMatch(service ->
                        service.getSpec().hasGlobal() || service.getSpec().hasGlobalJob());
    }

    /** Users remove a stack, delete its directory, and deploy the stack again. */
    private Volume withoutDeleted(Volume record) {
        String path = Names.of(record);
        Volume rest = record;
        for (VolumeLocation location : record.getLocationsList()) {
            String nodeId = location.getNodeId();
            if (HostPaths.isDeleted(
                    location.getDirectory(), search.state(path, nodeId), search.directory(path, nodeId))) {
                rest = VolumeLocations.without(rest, nodeId);
            }
        }
        return VolumeLocations.records(rest).isEmpty()
                ? rest.toBuilder().clearSingleNode().build()
                : rest;
    }

    /** Files in a directory that no service writes to are from the operator, even if Skep has created the directory. */
    private boolean isProvidedOn(Node node, Source source, Volume record) {
        HostPathState state = search.state(source.name(), node.getId());
        return state == HostPathState.PATH_PRESENT && source.kind() == MountKind.NO_DATA && !hasAnyWriter(record)
                || (state == HostPathState.PATH_PRESENT || state == HostPathState.PATH_EMPTY)
                        && Stream.concat(record.getLocationsList().stream(), record.getAssignmentsList().stream())
                                .filter(location -> location.getNodeId().equals(node.getId()))
                                .noneMatch(location ->
                                        location.getCreated() || location.getState() == VolumeLocation.State.OUTDATED);
    }

    private boolean hasAnyWriter(Volume record) {
        return new VolumeUse(view).users(record).anyMatch(user -> !user.mount().getReadonly());
    }

    /** A network file system on other nodes says nothing about the data on a recorded node. */
    private HostPathUse.Storage storage(Task task, Volume record) {
        String path = Names.of(record);
        List<String> recorded = VolumeLocations.records(record).stream()
                .map(VolumeLocation::getNodeId)
                .toList();
        if ((recorded.isEmpty() ? permittedNodes(task).map(Node::getId) : recorded.stream())
                .anyMatch(nodeId -> search.pathId(path, nodeId).equals(SharedPaths.NETWORK))) {
            return HostPathUse.Storage.NETWORK;
        }
        List<String> ids = view.nodes().all().stream()
                .filter(node -> MountSearch.canRespond(node) || recorded.contains(node.getId()))
                .map(node -> search.pathId(path, node.getId()))
                .toList();
        return ids.size() > 1
                        && Set.copyOf(ids).size() == 1
                        && !ids.get(0).isEmpty()
                        && recorded.stream().allMatch(nodeId -> ids.contains(search.pathId(path, nodeId)))
                ? HostPathUse.Storage.MACHINE
                : HostPathUse.Storage.LOCAL;
    }

    private Stream<Node> permittedNodes(Task task) {
        return view.nodes().all().stream().filter(node -> Outdated.meetsConstraints(node, task.getSpec()));
    }
}
