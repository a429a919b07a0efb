package org.skep.volumes.move;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.text.FailureText;
import org.skep.control.server.NodeCall;
import org.skep.control.server.volume.OutdatedCopies;
import org.skep.control.server.volume.VolumeMoveValidator;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.control.server.volume.VolumeRestart;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;
import org.skep.protocol.volume.VolumeTransfer;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Store;
import org.skep.volumes.oldcopy.OldCopyRenamer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a stored move to its end. One transaction makes the destination the current location. Before that transaction,
 * the source is unchanged, and the move can fail or start again. After it, the source is kept until the tasks run.
 */
final class VolumeMoveRun {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeMoveRun.class);
    private static final String OPERATION = "move";

    /** After a longer first copy, a second copy catches up with the changes before the tasks stop. */
    private static final Duration SHORT_COPY = Duration.ofSeconds(2);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_COPY_ATTEMPTS = 6;

    private final Store store;
    private final InstantSource clock;
    private final List<String> volumeIds;
    private final VolumeMove move;
    private final VolumeNodes nodes;
    private final Map<String, VolumeData> sourceData = new LinkedHashMap<>();
    private final Set<String> overwritable = new HashSet<>();
    private final Set<String> earlierTaskIds = new HashSet<>();
    private final Map<String, Timestamp> copyStarts = new HashMap<>();
    private final AtomicLong transferred = new AtomicLong();
    private VolumeLease lease;
    private long reportedAt = System.nanoTime();

    /** @param group the volumes that share the move */
    VolumeMoveRun(Store store, NodeRequestBroker broker, InstantSource clock, List<Volume> group) {
        this.store = store;
        this.clock = clock;
        this.volumeIds = group.stream().map(Volume::getId).toList();
        this.move = group.get(0).getMove();
        this.nodes = new VolumeNodes(broker, this::reportProgress);
    }

    /** @throws SkepException if the result could not be stored; the move must then run again */
    void run() throws InterruptedException {
        // This replaces the lock of an earlier attempt, which lets the tasks run on the source again.
        lease = VolumeLease.acquire(store, volumeIds, OPERATION, volume -> {
            if (!VolumeLocations.isMoving(volume) || !volume.getMove().getId().equals(move.getId())) {
                throw SkepException.state(ErrorCodes.NOT_FOUND, "the move has already ended", "");
            }
        });
        String error = "";
        try {
            if (!hasSwitched()) {
                copyAndSwitch();
            }
        } catch (SkepException e) {
            error = e.line();
            // After this write, the store shows whether a switch with an unknown outcome was committed.
            lease.startTasks();
        }
        String result = hasSwitched() ? awaitTasks() : error;
        boolean switched = hasSwitched() && result.isEmpty();
        new VolumeCleanup(store, nodes, lease).run(volumeIds);
        if (switched) {
            markKeptSource();
        }
        lease.release(volume -> withMove(
                volume,
                next -> next.setPhase(switched ? VolumeMove.Phase.COMPLETED : VolumeMove.Phase.FAILED)
                        .setError(result)
                        .setFinishedAt(Times.timestamp(clock.instant()))));
        if (!switched) {
            LOG.warn(
                    "cannot move volume {}: {}",
                    String.join(", ", names()),
                    FailureText.describe(result, "volume inspect"));
        }
    }

    /**
     * If a task does not run, both copies are kept. The tasks return to the source unless one of them may have served
     * with the new copy.
     *
     * @return the error of the move; empty if the tasks run
     */
    private String awaitTasks() throws InterruptedException {
        MovedTasks tasks = new MovedTasks(store, clock, volumes(), earlierTaskIds);
        Optional<String> failure = tasks.awaitFailure(lease);
        if (failure.isEmpty()) {
            return "";
        }
        boolean returns = tasks.haveOnlyFailed();
        if (returns) {
            try {
                lease.stopTasks();
            } catch (SkepException e) {
                LOG.debug("cannot stop the tasks of volume {}: {}", String.join(", ", names()), e.getMessage());
            }
            returns = tasks.haveOnlyFailed() && tasks.haveStopped();
        }
        String current = returns ? move.getFromNodeId() : move.getToNodeId();
        String other = returns ? move.getToNodeId() : move.getFromNodeId();
        String error = failure.get()
                + (returns
                        ? "; the tasks use the data on the source again, and the destination keeps its copy"
                        : "; the tasks use the data on the destination; to return to the source's copy, run \"volume update "
                                + names().get(0) + " --use-node NODE\"");
        lease.update(volume -> withMove(
                withState(
                        withState(VolumeLease.withStoppedTasks(volume, false), other, VolumeLocation.State.OUTDATED),
                        current,
                        VolumeLocation.State.CURRENT),
                next -> next.setPhase(VolumeMove.Phase.FAILED)
                        .setError(error)
                        .setFinishedAt(Times.timestamp(clock.instant()))));
        return error;
    }

    private static Volume withState(Volume volume, String nodeId, VolumeLocation.State state) {
        return VolumeLocations.find(volume, nodeId)
                .map(copy -> VolumeLocations.with(
                        volume, copy.toBuilder().setState(state).build()))
                .orElse(volume);
    }

    private void markKeptSource() throws InterruptedException {
        try {
            for (String volumeId : volumeIds) {
                new OutdatedCopies(store, nodes).mark(volumeId, node(move.getFromNodeId()));
            }
        } catch (SkepException e) {
            LOG.debug("cannot mark the source of volume {} yet: {}", String.join(", ", names()), e.getMessage());
        }
    }

    private boolean hasSwitched() {
        return volumes().get(0).getMove().getPhase() == VolumeMove.Phase.REMOVING_SOURCE;
    }

    private void copyAndSwitch() throws InterruptedException {
        Node source = node(move.getFromNodeId());
        Node destination = node(move.getToNodeId());
        Set<String> disruptedBefore = copyWithRetries(source, destination);
        requireCanFinish();
        // An earlier attempt may have stopped the tasks already.
        List<String> serviceIds = volumes().stream()
                .flatMap(volume -> Stream.concat(
                        volume.getMove().getStoppedServiceIdsList().stream(),
                        VolumeRestart.workingTasks(store.view(), volume).stream()
                                .map(Task::getServiceId)))
                .distinct()
                .toList();
        lease.update(volume -> withMove(
                volume,
                next -> next.setPhase(VolumeMove.Phase.STOPPING_TASKS)
                        .setStoppedTasks(true)
                        .clearStoppedServiceIds()
                        .addAllStoppedServiceIds(serviceIds)));
        lease.stopTasks();
        if (!disruptedBefore.containsAll(disruptedTaskIds())) {
            // A crash can lose a file's new modification time and keep its new content, which would hide the change.
            throw refused("the host or engine of node " + Names.of(source) + " restarted during the move", "");
        }
        for (Volume volume : volumes()) {
            requireNoDataOutside(volume, source);
        }
        lease.update(volume -> withMove(volume, next -> next.setPhase(VolumeMove.Phase.COPYING_CHANGES)));
        copy(source, destination, VolumeTransfer.newBuilder().setLast(true));
        for (String name : names()) {
            // A task that started during the copy may have begun a new series.
            new VolumeCopier(nodes)
                    .install(destination, name, nodes.query(source, name, false).getMarker());
        }
        store.view().tasks().onNode(destination.getId()).forEach(task -> earlierTaskIds.add(task.getId()));
        lease.update(volume -> switchTo(destination, source, volume));
    }

    /**
     * After an election, a node may need several attempts to open its connections to the new leader. The tasks still
     * run, so a repeated copy causes no downtime.
     */
    private Set<String> copyWithRetries(Node source, Node destination) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return copyWhileTasksRun(source, destination);
            } catch (SkepException e) {
                if (attempt == MAX_COPY_ATTEMPTS || !e.code().equals(NodeCall.UNREACHABLE)) {
                    throw e;
                }
            }
        }
    }

    /** @return the IDs of the tasks that a crash had disrupted before the copy */
    private Set<String> copyWhileTasksRun(Node source, Node destination) throws InterruptedException {
        transferred.set(0);
        for (Volume volume : volumes()) {
            inspect(volume, source, destination);
            VolumeRestart.prepare(store, volume, destination, nodes);
        }
        long total =
                sourceData.values().stream().mapToLong(VolumeData::getSizeBytes).sum();
        lease.update(volume -> {
            requireUnchanged(volume);
            return withMove(
                    VolumeLocations.with(volume, destination, VolumeLocation.State.INCOMPLETE),
                    next -> next.setPhase(VolumeMove.Phase.COPYING)
                            .setTotalBytes(total)
                            .setTransferredBytes(0));
        });
        Set<String> disruptedBefore = disruptedTaskIds();
        Instant start = clock.instant();
        copy(source, destination, VolumeTransfer.newBuilder().setFirst(true));
        if (Duration.between(start, clock.instant()).compareTo(SHORT_COPY) > 0) {
            copy(source, destination, VolumeTransfer.newBuilder());
        }
        return disruptedBefore;
    }

    private void inspect(Volume volume, Node source, Node destination) throws InterruptedException {
        String name = Names.of(volume);
        VolumeData data = nodes.query(source, name, true);
        if (!data.getExists()) {
            throw refused("node " + Names.of(source) + " no longer has volume " + name, "");
        }
        if (!data.getUnusedDirectory().isEmpty()) {
            throw refused(
                    "node " + Names.of(source) + " has two volumes named " + name,
                    "remove the engine's unused volume with \"docker volume rm " + name + "\" on that node");
        }
        if (data.getMarker().hasOutdatedAt()) {
            throw refused(
                    "the data of volume " + name + " on node " + Names.of(source) + " is outdated",
                    "choose the data with \"volume update " + name + " --use-node NODE\"");
        }
        sourceData.put(name, data);
        nodes.requireOnlyTasks(source, name);
        requireNoDataOutside(volume, source);
        VolumeData existing = nodes.query(destination, name, true);
        if (VolumeLocations.isSameDirectory(data, existing)) {
            throw refused(
                    "nodes " + Names.of(source) + " and " + Names.of(destination) + " share the directory of volume "
                            + name,
                    "run \"volume update " + name + " --use-node " + Names.of(destination) + "\" instead");
        }
        if (DeletionRules.moveMayOverwrite(volume, destination.getId(), existing)) {
            overwritable.add(name);
        } else if (existing.getHasContent() && OldCopies.isOldOn(volume, destination.getId())) {
            new OldCopyRenamer(nodes).setAside(store.view(), volume, destination);
        } else if (existing.getHasContent()) {
            throw refused(
                    "node " + Names.of(destination) + " already has other data of volume " + name
                            + (existing.getDirectory().isEmpty() ? "" : " in " + existing.getDirectory()),
                    existing.getDriver().isEmpty()
                            ? "delete that data, or choose another node"
                            : "choose another node");
        }
    }

    private void requireNoDataOutside(Volume volume, Node source) throws InterruptedException {
        DrainRules rules = new DrainRules(store.view());
        Set<String> withFiles = new HashSet<>();
        for (String name : rules.anonymousVolumes(volume, source.getId()).toList()) {
            if (nodes.query(source, name, false).getHasContent()) {
                withFiles.add(name);
            }
        }
        rules.findDataOutside(volume, source.getId(), withFiles::contains).ifPresent(obstacle -> {
            throw refused(obstacle, "");
        });
    }

    private void copy(Node source, Node destination, VolumeTransfer.Builder settings) throws InterruptedException {
        for (Map.Entry<String, VolumeData> volume : sourceData.entrySet()) {
            settings.setName(volume.getKey())
                    .setOverwrite(overwritable.contains(volume.getKey()))
                    .setRequiredBytes(volume.getValue().getSizeBytes());
            settings.setStartedAt(copyStarts.getOrDefault(volume.getKey(), Timestamp.getDefaultInstance()));
            copyStarts.put(
                    volume.getKey(), new VolumeCopier(nodes).copy(source, destination, settings.build(), transferred));
        }
    }

    private Set<String> disruptedTaskIds() {
        return volumes().stream()
                .flatMap(volume -> new VolumeUse(store.view()).tasks(volume).stream())
                .filter(task -> task.getStatus().getDisrupted())
                .map(Task::getId)
                .collect(Collectors.toSet());
    }

    /** The tasks must not stop for a move after which they could not start. */
    private void requireCanFinish() throws InterruptedException {
        if (move.getDrain() && node(move.getFromNodeId()).getSpec().getAvailability() != NodeSpec.Availability.DRAIN) {
            throw refused("the node is no longer drained", "");
        }
        for (Volume volume : volumes()) {
            new VolumeMoveValidator(store.view()).requireTasksCanRun(volume, node(move.getToNodeId()));
            VolumeRestart.prepare(store, volume, node(move.getToNodeId()), nodes);
            nodes.requireOnlyTasks(node(move.getFromNodeId()), Names.of(volume));
        }
    }

    /** A task with the policy {@code empty} may have started on another node meanwhile. */
    private void requireUnchanged(Volume volume) {
        if (!VolumeLocations.isCurrentOn(volume, move.getFromNodeId())
                || VolumeLocations.isCurrentOn(volume, move.getToNodeId())) {
            throw refused("a task has started to use volume " + Names.of(volume) + " on another node", "");
        }
    }

    private Volume switchTo(Node destination, Node source, Volume volume) {
        requireUnchanged(volume);
        Volume switched = volume;
        for (VolumeLocation other : VolumeLocations.current(volume)) {
            switched = VolumeLocations.with(
                    switched,
                    other.toBuilder().setState(VolumeLocation.State.OUTDATED).build());
        }
        switched = VolumeLocations.with(switched, source, VolumeLocation.State.MOVED);
        VolumeData data = sourceData.get(Names.of(volume));
        switched = VolumeLocations.with(
                switched,
                VolumeLocations.location(
                        destination,
                        VolumeLocation.State.CURRENT,
                        data.toBuilder()
                                .clearDirectory()
                                .clearDirectoryId()
                                .clearExternal()
                                .build()));
        return withMove(
                VolumeLease.withStoppedTasks(switched, false),
                next -> next.setPhase(VolumeMove.Phase.REMOVING_SOURCE)
                        .clearError()
                        .setTransferredBytes(transferred.get()));
    }

    private void reportProgress() throws InterruptedException {
        if (System.nanoTime() - reportedAt >= PROGRESS_INTERVAL.toNanos()) {
            reportedAt = System.nanoTime();
            lease.update(volume -> withMove(volume, next -> next.setTransferredBytes(transferred.get())));
        }
    }

    private static Volume withMove(Volume volume, UnaryOperator<VolumeMove.Builder> change) {
        return volume.toBuilder()
                .setMove(change.apply(volume.getMove().toBuilder()))
                .build();
    }

    /** A volume cannot be removed while it moves. */
    private List<Volume> volumes() {
        return volumeIds.stream()
                .map(id -> store.view().volumes().get(id).orElseThrow())
                .toList();
    }

    private List<String> names() {
        return volumeIds.stream()
                .flatMap(id -> store.view().volumes().get(id).stream())
                .map(Names::of)
                .toList();
    }

    private Node node(String id) {
        return store.view().nodes().get(id).orElseThrow(() -> refused("node " + id + " was removed", ""));
    }

    private static SkepException refused(String reason, String hint) {
        return SkepException.state("VOLUME_NOT_MOVED", reason, hint);
    }
}
