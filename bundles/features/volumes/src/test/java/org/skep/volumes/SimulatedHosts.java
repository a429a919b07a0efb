package org.skep.volumes;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeMarker;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.protocol.volume.VolumeTransfer;
import org.skep.protocol.volume.VolumeTransferOutput;
import org.skep.store.testing.TestStore;
import org.skep.store.volume.VolumeUse;

/** Hosts with one volume and one backup repository in memory. They answer the leader's requests as agents do. */
final class SimulatedHosts implements NodeRequestBroker {

    static final String VOLUME = "data";

    /**
     * The content of a copy or a snapshot.
     *
     * @param origin changes only if the data starts empty; unlike a series, Skep neither sees nor sets it
     */
    record Data(Object origin, Set<Integer> writes) {
        static Data empty() {
            return new Data(new Object(), Set.of());
        }
    }

    record Snapshot(VolumeSnapshot listed, Data data) {}

    static final class Host {
        boolean up = true;
        boolean external;
        /** Null if the host has no such volume. */
        Data data;

        Data staged;
        Data downloaded;
        VolumeMarker marker = VolumeMarker.getDefaultInstance();
        final Set<String> runningTaskIds = new HashSet<>();

        boolean hasContent() {
            return data != null && !data.writes().isEmpty();
        }
    }

    interface Observer {
        /** @return false to leave the request without a response */
        boolean onRequest(String nodeId);

        void onStart(Task task, Data data);

        void onRestore(Data data);

        void onExpire(Snapshot expired, Data current, long remainingOfOrigin);
    }

    final Map<String, Host> hosts = new TreeMap<>();
    final List<Snapshot> snapshots = new ArrayList<>();
    private final Observer observer;
    private final InstantSource clock;
    private Data sent;
    private int counter;

    SimulatedHosts(List<String> nodeIds, Observer observer, InstantSource clock) {
        nodeIds.forEach(id -> hosts.put(id, new Host()));
        this.observer = observer;
        this.clock = clock;
    }

    /** Returns the writes that are in a copy or a snapshot. */
    synchronized Set<Integer> storedWrites() {
        return Stream.concat(
                        hosts.values().stream().map(host -> host.data).filter(Objects::nonNull),
                        snapshots.stream().map(Snapshot::data))
                .flatMap(data -> data.writes().stream())
                .collect(Collectors.toSet());
    }

    /** Makes a running task write, and returns the data afterwards. */
    synchronized Optional<Data> write() {
        return hosts.values().stream()
                .filter(host -> !host.runningTaskIds.isEmpty())
                .findFirst()
                .map(host -> {
                    Set<Integer> writes = new TreeSet<>(host.data.writes());
                    writes.add(++counter);
                    host.data = new Data(host.data.origin(), writes);
                    return host.data;
                });
    }

    synchronized void setPower(String nodeId, boolean up) {
        hosts.get(nodeId).up = up;
        hosts.get(nodeId).runningTaskIds.clear();
    }

    /** Brings the tasks to their desired states, and returns whether a task has changed. */
    synchronized boolean runAgents(TestStore store) {
        hosts.values()
                .forEach(host -> host.runningTaskIds.removeIf(
                        id -> store.view().tasks().get(id).isEmpty()));
        return store.update(tx -> {
            boolean changed = false;
            for (Task task : List.copyOf(tx.tasks().all())) {
                TaskState state = VolumeUse.isLive(task)
                        ? nextState(hosts.get(task.getNodeId()), task)
                        : task.getStatus().getState();
                if (state != task.getStatus().getState()) {
                    tx.update(task.toBuilder()
                            .setStatus(TaskStatus.newBuilder()
                                    .setState(state)
                                    .setTimestamp(Times.timestamp(clock.instant())))
                            .build());
                    changed = true;
                }
            }
            return changed;
        });
    }

    private TaskState nextState(Host host, Task task) {
        TaskState state = task.getStatus().getState();
        if (!host.up) {
            return state;
        }
        if (!VolumeUse.isActive(task)) {
            host.runningTaskIds.remove(task.getId());
            return TaskState.SHUTDOWN;
        }
        if (state == TaskState.RUNNING) {
            return host.runningTaskIds.contains(task.getId()) ? state : TaskState.FAILED;
        }
        if (task.getDesiredState() == TaskState.READY) {
            return TaskState.READY;
        }
        if (task.getRequiredVolumesCount() > 0 && (host.data == null || host.marker.hasOutdatedAt())) {
            return TaskState.REJECTED;
        }
        create(host);
        host.marker = host.marker.toBuilder().clearOutdatedAt().build();
        host.runningTaskIds.add(task.getId());
        observer.onStart(task, host.data);
        return TaskState.RUNNING;
    }

    private static void create(Host host) {
        if (host.data == null) {
            host.data = Data.empty();
        }
    }

    @Override
    public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
        try {
            if (observer.onRequest(nodeId)) {
                List<FromNode.Builder> messages = handle(hosts.get(nodeId), nodeId, request);
                if (observer.onRequest(nodeId)) {
                    messages.forEach(message -> responses.take(message.build()));
                    responses.end();
                }
            }
        } catch (SkepException e) {
            responses.fail(e);
        }
        return new Inbox<>();
    }

    private synchronized List<FromNode.Builder> handle(Host host, String nodeId, ReachRequest request) {
        if (!host.up) {
            throw SkepException.state("NODE_UNREACHABLE", "node " + nodeId + " is not connected", "");
        }
        FromNode.Builder response = FromNode.newBuilder();
        switch (request.getWhatCase()) {
            case IMAGE_PULL -> response.getImagePullBuilder();
            case VOLUME_QUERY ->
                response.getVolumeReportBuilder().putVolumes(VOLUME, report(host, nodeId, request.getVolumeQuery()));
            case VOLUME -> response.setVolume(delete(host, request.getVolume()));
            case VOLUME_BACKUP -> response.setVolumeBackup(backupStep(host, request.getVolumeBackup()));
            case VOLUME_TRANSFER -> {
                transfer(host, request.getVolumeTransfer());
                response.getVolumeTransferBuilder().setDone(true);
                if (request.getVolumeTransfer().getStep() == VolumeTransfer.Step.SEND) {
                    return List.of(
                            FromNode.newBuilder()
                                    .setVolumeTransfer(VolumeTransferOutput.newBuilder()
                                            .setStartedAt(Times.timestamp(clock.instant()))),
                            response);
                }
            }
            default -> throw new AssertionError("unexpected request " + request);
        }
        return List.of(response);
    }

    private VolumeData report(Host host, String nodeId, VolumeQuery query) {
        if (query.getMark() == VolumeQuery.Mark.CURRENT) {
            host.marker = host.marker.toBuilder().clearOutdatedAt().build();
        } else if (query.getMark() == VolumeQuery.Mark.OUTDATED && host.runningTaskIds.isEmpty()) {
            host.marker = host.marker.toBuilder()
                    .setOutdatedAt(Times.timestamp(clock.instant()))
                    .build();
        }
        return host.data == null
                ? VolumeData.getDefaultInstance()
                : VolumeData.newBuilder()
                        .setExists(true)
                        .setHasContent(host.hasContent())
                        .setExternal(host.external)
                        .setDirectoryId(nodeId)
                        .setMarker(host.marker)
                        .setInUse(query.getListUsers() && !host.runningTaskIds.isEmpty())
                        .build();
    }

    private static VolumeAnswer delete(Host host, VolumeDeletion request) {
        host.staged = null;
        if (host.runningTaskIds.isEmpty() && (!host.external || request.getExternal())) {
            host.data = null;
            host.downloaded = null;
            host.external = false;
            host.marker = VolumeMarker.getDefaultInstance();
        }
        return VolumeAnswer.newBuilder().addAllTaskIds(host.runningTaskIds).build();
    }

    private void transfer(Host host, VolumeTransfer request) {
        switch (request.getStep()) {
            case SEND -> {
                require(!request.getLast() || host.runningTaskIds.isEmpty(), "the volume is in use");
                sent = existing(host);
            }
            case RECEIVE -> {
                if (request.getFirst()) {
                    require(
                            host.runningTaskIds.isEmpty() && (!host.hasContent() || request.getOverwrite()),
                            "the volume has data");
                    host.data = Data.empty();
                    host.marker = VolumeMarker.getDefaultInstance();
                }
                host.staged = sent;
            }
            default -> {
                require(host.runningTaskIds.isEmpty() && !host.hasContent(), "the volume has data");
                host.data = host.staged;
                host.staged = null;
                host.marker = request.getMarker().toBuilder().clearOutdatedAt().build();
            }
        }
    }

    private VolumeBackupStepResult backupStep(Host host, VolumeBackupStep step) {
        VolumeBackupStepResult.Builder result = VolumeBackupStepResult.newBuilder();
        switch (step.getAction()) {
            case LIST -> snapshots.forEach(snapshot -> result.addSnapshots(snapshot.listed()));
            case PREPARE -> existing(host);
            case SAVE -> {
                Data data = existing(host);
                if (host.marker.getSeries().isEmpty()) {
                    host.marker =
                            host.marker.toBuilder().setSeries("s" + ++counter).build();
                }
                result.setSnapshotId("%064x".formatted(++counter)).setSeries(host.marker.getSeries());
                snapshots.add(new Snapshot(
                        VolumeSnapshot.newBuilder()
                                .setId(result.getSnapshotId())
                                .setSeries(result.getSeries())
                                .build(),
                        data));
            }
            case FORGET -> expire(host, step.getKeep().getLast());
            case DOWNLOAD -> {
                create(host);
                host.downloaded = snapshots.stream()
                        .filter(snapshot -> snapshot.listed().getId().equals(step.getSnapshot()))
                        .findFirst()
                        .orElseThrow()
                        .data();
            }
            case INSTALL -> {
                require(host.runningTaskIds.isEmpty(), "the volume is in use");
                host.data = host.downloaded;
                host.marker =
                        VolumeMarker.newBuilder().setSeries(step.getSeries()).build();
                observer.onRestore(host.data);
            }
            case CLEAN_UP -> host.downloaded = null;
            default -> throw new AssertionError("unexpected step " + step.getAction());
        }
        return result.build();
    }

    private void expire(Host host, int keepLast) {
        List<Snapshot> series = snapshots.stream()
                .filter(snapshot -> snapshot.listed().getSeries().equals(host.marker.getSeries()))
                .toList();
        for (Snapshot expired : series.subList(0, Math.max(0, series.size() - keepLast))) {
            snapshots.remove(expired);
            observer.onExpire(
                    expired,
                    host.data,
                    snapshots.stream()
                            .filter(other ->
                                    other.data().origin() == expired.data().origin())
                            .count());
        }
    }

    private static Data existing(Host host) {
        require(host.data != null, "the volume does not exist");
        return host.data;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw SkepException.state("VOLUME_FAILED", problem, "");
        }
    }
}
