package org.skep.volumes.move;

import java.util.EnumSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.control.server.volume.VolumePoller;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the moves of volumes, and the cleanup after them, while this node is the leader. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class MoveController {

    private static final Logger LOG = LoggerFactory.getLogger(MoveController.class);
    private static final int MAX_CONCURRENT_MOVES = 4;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final Store store;
    private final NodeRequestBroker broker;
    private final Loop loop;
    private final Loop cleanupLoop;
    private final ExecutorService moves = Threads.pool("skep-volume-move", MAX_CONCURRENT_MOVES);
    private StoreLoop storeLoop;
    private StoreLoop cleanupStoreLoop;

    @Activate
    public MoveController(@Reference Store store, @Reference Loops loops, @Reference NodeRequestBroker broker) {
        this.store = store;
        this.broker = broker;
        this.loop = loops.open("skep-volume-mover");
        this.cleanupLoop = loops.open("skep-volume-cleanup");
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(loop, store, EnumSet.of(Kind.VOLUME), new VolumeMover(store, broker, loop, moves));
        cleanupStoreLoop = new StoreLoop(
                cleanupLoop,
                store,
                EnumSet.of(Kind.VOLUME),
                new VolumePoller(store, new LeftoverCleaner(store, broker, cleanupLoop::now)::run));
    }

    @Deactivate
    public void close(int reason) throws InterruptedException {
        storeLoop.close();
        cleanupStoreLoop.close();
        loop.close();
        moves.shutdownNow();
        cleanupLoop.close();
        if (moves.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                && reason == ComponentConstants.DEACTIVATION_REASON_BUNDLE_STOPPED) {
            releaseVolumes();
        }
    }

    /** No new leader takes over, so stopped tasks would otherwise wait for the locks to expire. The moves stay queued. */
    private void releaseVolumes() throws InterruptedException {
        try {
            store.update(tx -> {
                tx.volumes().all().stream()
                        .filter(volume -> volume.hasLock() && VolumeLocations.isMoving(volume))
                        .toList()
                        .forEach(volume ->
                                tx.update(volume.toBuilder().clearLock().build()));
                return null;
            });
        } catch (SkepException e) {
            LOG.warn("cannot release the volumes of interrupted moves before their locks expire: {}", e.line());
        }
    }
}
