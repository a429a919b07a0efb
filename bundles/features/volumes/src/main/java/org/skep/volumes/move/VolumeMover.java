package org.skep.volumes.move;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.volume.VolumeIndexes;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Reconciler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the stored moves, also those that a previous leader left unfinished. */
final class VolumeMover implements Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeMover.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final Store store;
    private final NodeRequestBroker broker;
    private final Loop loop;
    private final Executor executor;
    private final Set<String> startedMoveIds = new HashSet<>();

    /** @param executor runs the moves, and so limits how many run at once */
    VolumeMover(Store store, NodeRequestBroker broker, Loop loop, Executor executor) {
        this.store = store;
        this.broker = broker;
        this.loop = loop;
        this.executor = executor;
    }

    @Override
    public void resync(View view) {
        view.volumes().by(VolumeIndexes.MOVES).stream()
                .filter(VolumeLocations::isMoving)
                .collect(Collectors.groupingBy(volume -> volume.getMove().getId()))
                .forEach((id, group) -> {
                    if (startedMoveIds.add(id)) {
                        executor.execute(() -> run(id, group));
                    }
                });
    }

    @Override
    public void changed(View view, List<Change> changes) {
        if (changes.stream()
                .anyMatch(change -> change.after() instanceof Volume volume
                        && VolumeLocations.isMoving(volume)
                        && !startedMoveIds.contains(volume.getMove().getId()))) {
            resync(view);
        }
    }

    private void run(String id, List<Volume> group) {
        try {
            new VolumeMoveRun(store, broker, loop::now, group).run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.warn("the move of volume {} was interrupted: {}", Names.of(group.get(0)), e.line());
        } catch (RuntimeException e) {
            LOG.error("the move of volume {} failed unexpectedly", Names.of(group.get(0)), e);
        }
        loop.after(RETRY_DELAY, () -> {
            startedMoveIds.remove(id);
            resync(store.view());
        });
    }

    @Override
    public String toString() {
        return "volume moves";
    }
}
