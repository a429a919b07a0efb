package org.skep.images.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.api.swarm.Swarm;
import org.skep.api.util.Backoff;
import org.skep.store.Change;
import org.skep.store.View;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this manager's blobs in step with the catalog. While the store is not empty, periodically removes expired images
 * and uploads.
 */
final class ImageReplicator implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(ImageReplicator.class);
    static final String RESOURCE_PREFIX = "org.skep.images/";
    private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(5);
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(15), CLEANUP_INTERVAL);

    private final ManagerImageStore store;
    private final UploadSessions uploads;
    private Timers timers;
    private Timer retry = () -> {};
    private Duration retryDelay = BACKOFF.first();
    private boolean warned;
    private boolean cleanupScheduled;

    ImageReplicator(ManagerImageStore store, UploadSessions uploads) {
        this.store = store;
        this.uploads = uploads;
    }

    @Override
    public void attach(Timers loopTimers) {
        timers = loopTimers;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        cleanupScheduled = false;
        if (!store.blobs().isEmpty()) {
            scheduleCleanup();
        }
        if (!view.pluginResources().withIdPrefix(RESOURCE_PREFIX).isEmpty()) {
            reconcile();
        }
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        if (changes.stream().anyMatch(change -> change.id().startsWith(RESOURCE_PREFIX))) {
            reconcile();
        }
    }

    /** Must run on the loop's thread. */
    void scheduleCleanup() {
        if (!cleanupScheduled) {
            cleanupScheduled = true;
            timers.after(CLEANUP_INTERVAL, this::cleanUp);
        }
    }

    private void cleanUp() throws InterruptedException {
        cleanupScheduled = false;
        uploads.discardIdle();
        try {
            store.catalog().removeExpired();
        } catch (SkepException e) {
            LOG.debug("Cannot remove expired images: {}", e.line());
        }
        reconcile();
    }

    private void reconcile() throws InterruptedException {
        retry.cancel();
        List<SkepException> failures = synchronize();
        if (!failures.isEmpty()) {
            if (!warned) {
                LOG.warn(
                        "Cannot update this manager's copy of the images yet: {}",
                        failures.get(0).line());
            }
            // A blob may be lost for good, so the delay grows until only the periodic cleanup retries.
            if (retryDelay.compareTo(CLEANUP_INTERVAL) < 0) {
                retry = timers.after(retryDelay, this::retryWithLongerDelay);
            }
        } else {
            retryDelay = BACKOFF.first();
        }
        warned = !failures.isEmpty();
        // Each manifest has a blob, so a catalog with images causes either local blobs or failures.
        if (!failures.isEmpty() || !store.blobs().isEmpty()) {
            scheduleCleanup();
        }
    }

    private void retryWithLongerDelay() throws InterruptedException {
        retryDelay = BACKOFF.next(retryDelay);
        reconcile();
    }

    /** Deletes unused blobs and fetches missing blobs. Continues after a failure, and returns the failures. */
    List<SkepException> synchronize() throws InterruptedException {
        List<SkepException> failures = new ArrayList<>();
        Swarm swarm = store.catalog().swarm();
        List<StoredManifest> manifests = List.of();
        try {
            manifests = ImageCatalog.manifests(swarm.localView());
            store.blobs().markCommitted(manifests);
            // The local state may be old, such as while Raft replays its log. Only a current state permits deletion.
            if (store.blobs().hasUnused(manifests)) {
                store.blobs().deleteUnused(ImageCatalog.manifests(swarm.view()));
            }
        } catch (SkepException e) {
            failures.add(e);
        }
        List<Blob> needed = manifests.stream()
                .flatMap(manifest -> manifest.allBlobs().stream())
                .distinct()
                .toList();
        List<ManagerPeer> peers = store.peers().get();
        for (Blob blob : needed) {
            try {
                store.fetch(blob, peers);
            } catch (SkepException e) {
                failures.add(e);
            }
        }
        return failures;
    }

    @Override
    public String toString() {
        return "images";
    }
}
