package org.skep.backups;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.backups.node.NodeDisk;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.testkit.FakeNodeQueries;

/** The agents and disks of a {@link SimulatedSwarm}. A task writes its host's name to each empty volume that it mounts. */
public final class SimulatedAgents implements NodeRequestBroker {

    /** A task or a pre-start step with this command fails. */
    public static final String FAILING_COMMAND = "false";

    private record Copy(String nodeId, String volume) {}

    public record Snapshot(VolumeSnapshot listed, String volume, String content) {
        public String id() {
            return listed.getId();
        }
    }

    public final AtomicInteger downloads = new AtomicInteger();
    public volatile boolean failDownloads;

    /** Tasks with these images fail. */
    public final Set<String> failingImages = new HashSet<>();

    public final Set<String> missingImages = new HashSet<>();

    public long freeBytes = 1_000_000;

    public final List<Snapshot> snapshots = new CopyOnWriteArrayList<>();

    private volatile Instant time = Instant.EPOCH;
    private final Map<Copy, String> disks = new ConcurrentHashMap<>();
    private final Map<String, String> dataAtStart = new HashMap<>();

    public String read(String nodeId, String volume) {
        return disks.get(new Copy(nodeId, volume));
    }

    public void write(String nodeId, String volume, String content) {
        disks.put(new Copy(nodeId, volume), content);
    }

    String dataAtStart(Task task) {
        return dataAtStart.get(task.getId());
    }

    /** Returns the ID of the new snapshot. */
    String save(String nodeId, String volume, String swarmBackupId) {
        String id = UUID.randomUUID().toString().replace("-", "").repeat(2);
        VolumeSnapshot.Builder listed = VolumeSnapshot.newBuilder().setId(id).setTime(Times.timestamp(time));
        if (!swarmBackupId.isEmpty()) {
            listed.addSwarmBackupIds(swarmBackupId);
        }
        snapshots.add(new Snapshot(listed.build(), volume, read(nodeId, volume)));
        return id;
    }

    /** Returns the IDs that {@code --keep-last} expires. */
    public static List<String> expired(List<VolumeSnapshot> oldestFirst, int keepLast, List<SnapshotHold> holds) {
        return oldestFirst.stream()
                .limit(Math.max(0, oldestFirst.size() - keepLast))
                .filter(snapshot -> !DeletionRules.isHeld(snapshot, holds))
                .map(VolumeSnapshot::getId)
                .toList();
    }

    private void delete(List<String> ids) {
        snapshots.removeIf(snapshot -> ids.contains(snapshot.id()));
    }

    /** Brings the assigned tasks to their desired states. */
    void runTasks(Transaction tx, Instant now) {
        time = now;
        for (Task task : tx.tasks().all().stream().filter(VolumeUse::isLive).toList()) {
            TaskState state = nextState(task);
            if (state != task.getStatus().getState()) {
                if (state == TaskState.RUNNING) {
                    mountVolumes(task, tx);
                }
                Task.Builder changed = task.toBuilder();
                changed.getStatusBuilder()
                        .setState(state)
                        .setTimestamp(Times.timestamp(now))
                        .setAppliedAt(Times.timestamp(now));
                if (state == TaskState.RUNNING) {
                    changed.getStatusBuilder().setRunningSince(Times.timestamp(now));
                }
                tx.update(changed.build());
            }
        }
    }

    private TaskState nextState(Task task) {
        if (task.getDesiredState() == TaskState.READY) {
            return TaskState.READY;
        }
        if (task.getDesiredStateValue() > TaskState.COMPLETE_VALUE) {
            return TaskState.SHUTDOWN;
        }
        ContainerSpec container = task.getSpec().getContainer();
        if (failingImages.contains(container.getImage())
                || container.getCommandList().contains(FAILING_COMMAND)
                || container.getArgsList().contains(FAILING_COMMAND)) {
            return TaskState.FAILED;
        }
        return task.getDesiredState() == TaskState.COMPLETE ? TaskState.COMPLETE : TaskState.RUNNING;
    }

    private void mountVolumes(Task task, View view) {
        String hostname = Names.of(view.nodes().get(task.getNodeId()).orElseThrow());
        for (Mount mount : VolumeUse.mounts(task.getSpec())) {
            Copy copy = new Copy(task.getNodeId(), mount.getSource().replace("{{.Node.Hostname}}", hostname));
            dataAtStart.put(task.getId(), disks.computeIfAbsent(copy, empty -> hostname));
        }
    }

    public NodeQueries queries() {
        return new FakeNodeQueries(nodeId -> Optional.of(new NodeQueryHandler<NodeDisk.Request, NodeDisk.Report>() {
            @Override
            public NodeQuery<NodeDisk.Request, NodeDisk.Report> query() {
                return NodeDisk.QUERY;
            }

            @Override
            public NodeDisk.Report handle(NodeDisk.Request request) {
                List<String> withData = request.volumes().stream()
                        .filter(volume -> read(nodeId, volume) != null)
                        .toList();
                return new NodeDisk.Report(withData, List.of(), freeBytes);
            }
        }));
    }

    @Override
    public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
        FromNode.Builder response = FromNode.newBuilder();
        switch (request.getWhatCase()) {
            case IMAGE_PULL -> {
                String image = request.getImagePull().getImage();
                response.getImagePullBuilder().setError(missingImages.contains(image) ? "no such image: " + image : "");
            }
            case VOLUME_QUERY -> {
                VolumeQuery query = request.getVolumeQuery();
                VolumeReport.Builder report = response.getVolumeReportBuilder();
                query.getNamesList().forEach(volume -> report.putVolumes(volume, describe(nodeId, volume)));
                query.getPathsList().forEach(path -> report.putPaths(path, HostPathState.PATH_PRESENT));
            }
            case VOLUME_BACKUP -> response.setVolumeBackup(backupStep(nodeId, request.getVolumeBackup()));
            default -> throw new AssertionError("unexpected request " + request);
        }
        responses.take(response.build());
        responses.end();
        return new Inbox<>();
    }

    private VolumeData describe(String nodeId, String volume) {
        boolean exists = read(nodeId, volume) != null;
        return VolumeData.newBuilder().setExists(exists).setHasContent(exists).build();
    }

    private VolumeBackupStepResult backupStep(String nodeId, VolumeBackupStep step) {
        VolumeBackupStepResult.Builder result =
                VolumeBackupStepResult.newBuilder().setSnapshotId(step.getSnapshot());
        Stream<Snapshot> repository =
                snapshots.stream().filter(saved -> saved.volume().equals(step.getSourceVolume()));
        switch (step.getAction()) {
            case LIST -> repository.forEach(saved -> result.addSnapshots(saved.listed()));
            case DOWNLOAD -> {
                downloads.incrementAndGet();
                if (failDownloads) {
                    result.getProblemBuilder().setCode("BACKUP_FAILED").setMessage("the download failed");
                }
            }
            case INSTALL ->
                repository
                        .filter(saved -> saved.id().equals(step.getSnapshot()))
                        .forEach(saved -> write(nodeId, step.getVolume(), saved.content()));
            case SAVE -> result.setSnapshotId(save(nodeId, step.getVolume(), step.getSwarmBackupId()));
            case FORGET ->
                delete(expired(
                        repository
                                .map(Snapshot::listed)
                                .filter(listed -> listed.getSwarmBackupIdsCount() == 0)
                                .toList(),
                        step.getKeep().getLast(),
                        step.getHoldsList()));
            case DELETE -> delete(step.getSnapshotIdsList());
            case PREPARE, COPY, PAUSE, CLEAN_UP -> {}
            default -> throw new AssertionError("unexpected step " + step.getAction());
        }
        return result.build();
    }
}
