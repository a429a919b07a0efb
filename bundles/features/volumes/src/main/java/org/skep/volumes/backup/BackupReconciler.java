package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Indexed;
import org.skep.control.schedule.CronSchedule;
import org.skep.control.server.volume.RetentionGuard;
import org.skep.protocol.Cluster;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStatus;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.BackupGroups;
import org.skep.rules.volume.VolumeBackupSummary;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.Table;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.StoreLoop;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queues the backups that are due, starts queued runs, and ends the runs that an earlier leader left unfinished. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class BackupReconciler implements Reconciler {
    /** Scheduled backups wait while this many runs are in progress. Runs on demand start immediately. */
    private static final int MAX_CONCURRENT_RUNS = 4;

    /** Limits the delay of a due backup after the wall clock was changed. */
    private static final Duration MAX_TIMER_DELAY = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(BackupReconciler.class);

    /** The volumes with a queued or running operation, or with a schedule that the status does not reflect yet. */
    private static final TableIndex<Volume> UNSETTLED =
            TableIndex.matching(volume -> BackupRuns.active(volume).isPresent() || hasNewSchedule(volume));

    /** The scheduled volumes, sorted by their due times. */
    private static final TableIndex<Volume> BY_DUE_TIME = TableIndex.of(volume -> volume.getBackup()
                    .hasNextRunAt()
            ? Stream.of(String.format(
                    Locale.ROOT, "%019d", volume.getBackup().getNextRunAt().getSeconds()))
            : Stream.empty());

    private final Store store;
    private final NodeRequestBroker broker;
    private final Loop loop;

    /** The threads of the runs that this instance started, by run ID. Used only on the loop. */
    private final Map<String, Thread> threads = new HashMap<>();

    private final Map<String, Instant> startTimes = new HashMap<>();

    private StoreLoop storeLoop;
    private Timers timers;
    private Loop.Timer timer = () -> {};

    @Activate
    public BackupReconciler(@Reference Store store, @Reference Loops loops, @Reference NodeRequestBroker broker) {
        this.store = store;
        this.broker = broker;
        this.loop = loops.open("skep-volume-backups");
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(loop, store, EnumSet.of(Kind.VOLUME, Kind.NODE, Kind.CLUSTER), this);
    }

    @Deactivate
    public void close(int reason) throws InterruptedException {
        storeLoop.close();
        loop.close();
        threads.values().forEach(Thread::interrupt);
        for (Thread thread : threads.values()) {
            thread.join();
        }
        if (reason == ComponentConstants.DEACTIVATION_REASON_BUNDLE_STOPPED) {
            releaseVolumes();
        }
    }

    /** No new leader takes over, so stopped tasks would otherwise wait for the locks to expire. */
    private void releaseVolumes() throws InterruptedException {
        try {
            suspendRuns(run -> true, "the bundle org.skep.volumes was stopped");
        } catch (SkepException e) {
            LOG.warn("cannot release the volumes of interrupted backups before their locks expire: {}", e.line());
        }
    }

    private void suspendRuns(Predicate<VolumeBackupRun> selected, String cause) throws InterruptedException {
        for (Volume volume : store.view().volumes().by(UNSETTLED).stream().toList()) {
            if (BackupRuns.active(volume).filter(selected).isPresent()) {
                BackupRuns.update(store, volume.getId(), current -> suspendRun(current, cause));
            }
        }
    }

    /** A backup or a failover starts again. Any other run fails, because by then it could destroy newer data. */
    private Volume suspendRun(Volume volume, String cause) {
        return BackupRuns.active(volume)
                .map(run -> withoutLock(
                        run,
                        isRepeatable(run) && !run.getCancelRequested()
                                ? BackupRuns.change(
                                        volume,
                                        run.getId(),
                                        queued -> queued.setState(VolumeBackupRun.State.QUEUED)
                                                .clearStep()
                                                .clearPause()
                                                .clearWarnings())
                                : BackupRuns.fail(volume, run.getId(), interrupted(run, cause), loop.now())))
                .orElse(volume);
    }

    private static boolean isRepeatable(VolumeBackupRun run) {
        return run.hasBackup() || run.hasFailover();
    }

    private static SkepException interrupted(VolumeBackupRun run, String cause) {
        return SkepException.state(
                "BACKUP_INTERRUPTED",
                cause + " during the operation",
                run.hasRestore() ? SnapshotProcedures.REPEAT_RESTORE : "try again");
    }

    private static Volume withoutLock(VolumeBackupRun run, Volume volume) {
        return volume.getLock().getOperation().equals(BackupRuns.noun(run))
                ? volume.toBuilder().clearLock().build()
                : volume;
    }

    @Override
    public void attach(Timers attached) {
        timers = attached;
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        reconcile();
    }

    @Override
    public void resync(View view) throws InterruptedException {
        suspendRuns(this::isAbandoned, "the leader changed or restarted");
        reconcile();
    }

    private void reconcile() throws InterruptedException {
        threads.values().removeIf(thread -> !thread.isAlive());
        startTimes.keySet().retainAll(threads.keySet());
        Instant now = timers.now();
        endRestoreHolds(now);
        Table<Volume> volumes = store.view().volumes();
        Stream<Volume> due = volumes.by(BY_DUE_TIME).stream().takeWhile(volume -> isDue(volume.getBackup(), now));
        for (Volume volume :
                Stream.concat(volumes.by(UNSETTLED).stream(), due).distinct().toList()) {
            if (!advance(volume, now).equals(volume)) {
                BackupRuns.update(store, volume.getId(), current -> advance(current, now));
            }
            if (!dueGroup(store.view(), volume.getId(), now).isEmpty()) {
                queueScheduledRun(volume.getId(), now);
            }
        }
        startQueuedRuns();
        setTimer(now);
    }

    /** The retention applies again to the snapshots that a restored swarm saves itself. */
    private void endRestoreHolds(Instant now) throws InterruptedException {
        if (RetentionGuard.restoreHolds(store.view()).stream().allMatch(SnapshotHold::hasEnd)) {
            return;
        }
        store.update(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder();
            cluster.getSnapshotHoldsBuilderList().stream()
                    .filter(hold -> !hold.hasEnd())
                    .forEach(hold -> hold.setEnd(Times.timestamp(now)));
            tx.update(cluster.build());
            return null;
        });
    }

    private Volume advance(Volume volume, Instant now) {
        Volume current = failAbandonedRun(volume, now);
        // During a restore, due times pass without a run, so that no backup becomes overdue.
        return hasNewSchedule(current) || new RestoreModeRules(store.view()).paused() && isDue(current.getBackup(), now)
                ? withNextRun(current, now)
                : current;
    }

    /** Also removes the run's lock, so that stopped tasks start without waiting for the lock to expire. */
    private Volume failAbandonedRun(Volume volume, Instant now) {
        Optional<VolumeBackupRun> abandoned = BackupRuns.active(volume).filter(this::isAbandoned);
        if (abandoned.isEmpty()) {
            return volume;
        }
        VolumeBackupRun run = abandoned.get();
        return withoutLock(
                run,
                BackupRuns.fail(volume, run.getId(), interrupted(run, "the leader could not store its progress"), now));
    }

    private boolean isAbandoned(VolumeBackupRun run) {
        return run.getState() == VolumeBackupRun.State.RUNNING && !threads.containsKey(run.getId());
    }

    /**
     * Returns the volumes that are saved with a due volume; empty while one of them is busy. Volumes that have failed
     * together are also repeated together.
     */
    private static List<Volume> dueGroup(View view, String volumeId, Instant now) {
        List<Volume> group = view.volumes().get(volumeId).filter(volume -> isDue(volume.getBackup(), now)).stream()
                .flatMap(volume -> new BackupGroups(view).of(volume).stream())
                .filter(volume -> !hasNewSchedule(volume)
                        && volume.getBackup().hasNextRunAt()
                        && (isDue(volume.getBackup(), now) || volume.getBackup().getFailedAttempts() > 0))
                .toList();
        return group.stream().allMatch(volume -> BackupRuns.active(volume).isEmpty()) ? group : List.of();
    }

    /** Queues a due backup and stores the next due time in one change, so that no leader repeats or loses a run. */
    private void queueScheduledRun(String volumeId, Instant now) throws InterruptedException {
        String id = Ids.random();
        store.update(tx -> {
            for (Volume volume : dueGroup(tx, volumeId, now)) {
                VolumeBackupRun.Builder run = VolumeBackupRun.newBuilder()
                        .setId(id)
                        .setBackup(volume.getSpec().getBackup())
                        .setScheduled(true)
                        .addAllUsers(volume.getBackup().getUsersList());
                tx.update(withNextRun(BackupRuns.queue(volume, run, now), now));
            }
            return null;
        });
    }

    private static boolean hasNewSchedule(Volume volume) {
        VolumeBackupPolicy policy = volume.getSpec().getBackup();
        return !policy.getSchedule().equals(volume.getBackup().getSchedule())
                || !policy.getTimezone().equals(volume.getBackup().getTimezone());
    }

    private static boolean isDue(VolumeBackupStatus status, Instant now) {
        return status.hasNextRunAt() && !Times.instant(status.getNextRunAt()).isAfter(now);
    }

    private static Volume withNextRun(Volume volume, Instant now) {
        VolumeBackupPolicy policy = volume.getSpec().getBackup();
        VolumeBackupStatus.Builder status = volume.getBackup().toBuilder()
                .setSchedule(policy.getSchedule())
                .setTimezone(policy.getTimezone())
                .clearNextRunAt();
        if (policy.getSchedule().isEmpty()) {
            return volume.toBuilder().setBackup(status).build();
        }
        try {
            Instant next = CronSchedule.parse(policy.getSchedule(), policy.getTimezone())
                    .next(now);
            status.setNextRunAt(Times.timestamp(next));
        } catch (SkepException e) {
            // This manager's JDK may lack a time zone that an earlier leader accepted.
            LOG.error("cannot schedule the backups of volume {}: {}", Names.of(volume), e.getMessage());
        }
        return volume.toBuilder().setBackup(status).build();
    }

    private void startQueuedRuns() throws InterruptedException {
        List<Volume> volumes = store.view().volumes().by(UNSETTLED).stream().toList();
        long running = volumes.stream()
                .filter(volume -> hasRun(volume, VolumeBackupRun.State.RUNNING)
                        && !hasStalled(volume.getBackup().getRuns(0)))
                .count();
        Map<String, List<Volume>> queued = volumes.stream()
                .filter(volume -> hasRun(volume, VolumeBackupRun.State.QUEUED))
                .sorted(Comparator.comparing((Volume volume) ->
                                Times.instant(volume.getBackup().getRuns(0).getQueuedAt()))
                        .thenComparing(Names::of))
                .collect(Collectors.groupingBy(
                        volume -> volume.getBackup().getRuns(0).getId(), LinkedHashMap::new, Collectors.toList()));
        for (List<Volume> group : queued.values()) {
            if (group.stream().allMatch(volume -> VolumeLease.isIdle(volume) && !awaitsReconnect(volume))
                    && (!group.get(0).getBackup().getRuns(0).getScheduled()
                            || running < MAX_CONCURRENT_RUNS
                            || isOnLostNode(group.get(0)))
                    && startRun(group)) {
                running += group.size();
            }
        }
    }

    private boolean hasStalled(VolumeBackupRun run) {
        return startTimes
                .getOrDefault(run.getId(), loop.now())
                .plus(VolumeBackupSummary.stallTime(run))
                .isBefore(loop.now());
    }

    /** Such a backup fails at once. While it was queued, it would delay an automatic restore. */
    private boolean isOnLostNode(Volume volume) {
        return VolumeLocations.current(volume).stream()
                .flatMap(location -> store.view().nodes().get(location.getNodeId()).stream())
                .noneMatch(BackupNodes::isReady);
    }

    /** After a leader change, a repeated run waits until its nodes have reconnected or are down. */
    private boolean awaitsReconnect(Volume volume) {
        VolumeBackupRun run = volume.getBackup().getRuns(0);
        return isRepeatable(run)
                && Stream.concat(
                                VolumeLocations.current(volume).stream().map(VolumeLocation::getNodeId),
                                Stream.of(run.getRestore().getNode()))
                        .flatMap(nodeId -> store.view().nodes().get(nodeId).stream())
                        .anyMatch(node ->
                                !BackupNodes.isReady(node) && node.getStatus().getState() != NodeStatus.State.DOWN);
    }

    private static boolean hasRun(Volume volume, VolumeBackupRun.State state) {
        return BackupRuns.active(volume).filter(run -> run.getState() == state).isPresent();
    }

    /** Returns false if a volume was locked or removed meanwhile. */
    private boolean startRun(List<Volume> volumes) throws InterruptedException {
        VolumeBackupRun run = volumes.get(0).getBackup().getRuns(0);
        VolumeLease lease;
        try {
            lease = VolumeLease.acquire(
                    store,
                    volumes.stream().map(Volume::getId).toList(),
                    BackupRuns.noun(run),
                    VolumeLease::requireIdle);
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.VOLUME_BUSY) || e.code().equals(ErrorCodes.NOT_FOUND)) {
                return false;
            }
            throw e;
        }
        lease.update(current ->
                BackupRuns.change(current, run.getId(), started -> started.setState(VolumeBackupRun.State.RUNNING)));
        Thread thread = new Thread(
                new BackupRunner(new RunGroup(store, broker, lease, volumes, loop::now)),
                "skep-volume-" + BackupRuns.noun(run) + "-" + Names.of(volumes.get(0)));
        threads.put(run.getId(), thread);
        startTimes.put(run.getId(), loop.now());
        thread.start();
        return true;
    }

    /** The timer also detects a run whose thread ended without writing a result. */
    private void setTimer(Instant now) {
        timer.cancel();
        Indexed<Volume> scheduled = store.view().volumes().by(BY_DUE_TIME);
        if (!scheduled.keys().isEmpty() || !threads.isEmpty()) {
            // A volume that is already due waits for its active run, whose end is a change.
            Duration delay = scheduled.stream()
                    .filter(volume -> !isDue(volume.getBackup(), now))
                    .findFirst()
                    .map(volume -> Duration.between(
                            now, Times.instant(volume.getBackup().getNextRunAt())))
                    .filter(untilDue -> untilDue.compareTo(MAX_TIMER_DELAY) < 0)
                    .orElse(MAX_TIMER_DELAY);
            timer = timers.after(delay, this::reconcile);
        }
    }

    @Override
    public String toString() {
        return "volume backups";
    }
}
