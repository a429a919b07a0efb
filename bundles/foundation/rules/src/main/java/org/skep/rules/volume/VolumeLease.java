package org.skep.rules.volume;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskStatus.Reason;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLock;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exclusive operation on volumes, on the leader. The lease is stored as the volumes' lock. A lock that is not renewed
 * expires, so an operation that hangs or loses its leader cannot keep tasks stopped. Used by one thread.
 */
public final class VolumeLease implements AutoCloseable {
    /** The leader removes a lock that has not changed for this long. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The time that stopping a task may take in addition to its grace period. */
    private static final Duration STOP_MARGIN = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(VolumeLease.class);

    private final Store store;
    private final List<String> volumeIds;
    private final String id = Ids.random();
    private final String operation;
    private long renewedAt = System.nanoTime();

    private VolumeLease(Store store, List<String> volumeIds, String operation) {
        this.store = store;
        this.volumeIds = new ArrayList<>(volumeIds);
        this.operation = operation;
    }

    /**
     * @param operation a noun for messages, such as {@code backup}
     * @throws SkepException {@code VOLUME_BUSY} if another operation is in progress, or {@code NOT_FOUND}
     */
    public static VolumeLease acquire(Store store, String volumeId, String operation) throws InterruptedException {
        return acquire(store, List.of(volumeId), operation, VolumeLease::requireIdle);
    }

    /** @param check throws if the volume must not be locked; an existing lock is replaced otherwise */
    public static VolumeLease acquire(Store store, List<String> volumeIds, String operation, Consumer<Volume> check)
            throws InterruptedException {
        VolumeLease lease = new VolumeLease(store, volumeIds, operation);
        store.update(tx -> {
            for (String volumeId : volumeIds) {
                Volume volume = tx.volumes()
                        .get(volumeId)
                        .orElseThrow(() ->
                                SkepException.state(ErrorCodes.NOT_FOUND, "volume " + volumeId + " was removed", ""));
                check.accept(volume);
                tx.update(volume.toBuilder()
                        .setLock(VolumeLock.newBuilder().setId(lease.id).setOperation(operation))
                        .build());
            }
            return null;
        });
        return lease;
    }

    public static boolean isIdle(Volume volume) {
        return !volume.hasLock() && !VolumeLocations.isMoving(volume);
    }

    /** @throws SkepException {@code VOLUME_BUSY} if an operation is in progress or a move is queued */
    public static void requireIdle(Volume volume) {
        if (!isIdle(volume)) {
            throw SkepException.state(
                    ErrorCodes.VOLUME_BUSY,
                    "volume " + Names.of(volume) + " is busy: a "
                            + (volume.hasLock() ? volume.getLock().getOperation() : "move") + " is in progress",
                    "try again when it has finished; \"volume ls\" shows its status");
        }
    }

    /**
     * Changes the volumes in one transaction, and renews the lease.
     *
     * @throws SkepException {@code VOLUME_LOCK_LOST} if the lock has expired; nothing is written
     */
    public void update(UnaryOperator<Volume> change) throws InterruptedException {
        update(view -> {}, change);
    }

    /** @param check reads the state in the same transaction, and throws to prevent the change */
    public void update(Consumer<View> check, UnaryOperator<Volume> change) throws InterruptedException {
        store.update(tx -> {
            check.accept(tx);
            for (String volumeId : volumeIds) {
                Volume volume = held(tx, volumeId).orElseThrow(this::lost);
                tx.update(change.apply(volume.toBuilder()
                        .setLock(volume.getLock().toBuilder()
                                .setRenewals(volume.getLock().getRenewals() + 1))
                        .build()));
            }
            return null;
        });
        renewedAt = System.nanoTime();
    }

    /** Renews the lease if that is due. Call this at least every few seconds. Throws as {@link #update} does. */
    public void keepAlive() throws InterruptedException {
        if (System.nanoTime() - renewedAt >= RENEWAL_INTERVAL.toNanos()) {
            update(volume -> volume);
        }
    }

    /**
     * Stops the tasks that mount the volumes, and waits until they have ended. Tasks on nodes that are down are not
     * waited for. The replacements stay pending until {@link #startTasks} or the end of the lease.
     */
    public void stopTasks() throws InterruptedException {
        update(volume -> withStoppedTasks(volume, true));
        // No further task is assigned from here on.
        VolumeUse use = new VolumeUse(store.view());
        List<Task> tasks = volumeIds.stream()
                .flatMap(volumeId -> use.view().volumes().get(volumeId).stream())
                .flatMap(volume -> use.liveTasks(volume).stream())
                .toList();
        long start = System.nanoTime();
        Semaphore changed = new Semaphore(0);
        Store.Watch watch = store.watch(EnumSet.of(Kind.TASK), changes -> changed.release());
        try (watch) {
            for (Task task : tasks) {
                Duration timeout = Times.duration(task.getSpec().getContainer().getStopGracePeriod())
                        .plus(STOP_MARGIN);
                while (mayRun(task.getId())) {
                    if (System.nanoTime() - start > timeout.toNanos() && !finishesRequests(task.getId())) {
                        throw SkepException.state(
                                "TASK_NOT_STOPPED",
                                "task " + TaskNames.of(task) + " did not stop in " + timeout.toSeconds() + " s",
                                "");
                    }
                    if (changed.tryAcquire(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                        changed.drainPermits();
                    }
                    keepAlive();
                }
            }
        }
    }

    private boolean finishesRequests(String taskId) {
        return store.view()
                .tasks()
                .get(taskId)
                .filter(task -> task.getStatus().getReason() == Reason.OPEN_REQUESTS)
                .isPresent();
    }

    private boolean mayRun(String taskId) {
        View view = store.view();
        return view.tasks()
                .get(taskId)
                .filter(VolumeUse::isLive)
                .flatMap(task -> view.nodes().get(task.getNodeId()))
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .isPresent();
    }

    /** Lets the stopped tasks start again, and keeps the lease. */
    public void startTasks() throws InterruptedException {
        update(volume -> withStoppedTasks(volume, false));
    }

    /** For changes that must let the tasks start in the same transaction. */
    public static Volume withStoppedTasks(Volume volume, boolean stopped) {
        return volume.toBuilder()
                .setLock(volume.getLock().toBuilder().setStopsTasks(stopped))
                .build();
    }

    /** Makes a last change to the volumes that are still locked, and releases them in the same transaction. */
    public void release(UnaryOperator<Volume> change) throws InterruptedException {
        release(List.copyOf(volumeIds), change);
    }

    /** Releases only some volumes. The lease continues for the other volumes. */
    public void release(List<String> releasedIds, UnaryOperator<Volume> change) throws InterruptedException {
        volumeIds.removeAll(releasedIds);
        store.update(tx -> {
            releasedIds.forEach(volumeId -> held(tx, volumeId)
                    .ifPresent(volume -> tx.update(
                            change.apply(volume).toBuilder().clearLock().build())));
            return null;
        });
    }

    /** Releases the volumes. If that fails, the lock expires. */
    @Override
    public void close() {
        try {
            release(volume -> volume);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.debug("cannot release the lock of a {}: {}", operation, e.getMessage());
        }
    }

    private Optional<Volume> held(View view, String volumeId) {
        return view.volumes()
                .get(volumeId)
                .filter(volume -> volume.getLock().getId().equals(id));
    }

    private SkepException lost() {
        return SkepException.state(
                "VOLUME_LOCK_LOST", "the " + operation + " stalled, and its lock on the volume expired", "try again");
    }
}
