package org.skep.files.internal;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.Node;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.upgrade.Release;
import org.skep.store.Change;
import org.skep.store.View;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the files that the cluster state references and deletes all other files. */
final class ArtifactReplicator implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(ArtifactReplicator.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final ArtifactDirectory files;
    private final PeerManagers managers;
    private final Supplier<View> currentView;
    private Timers timers;
    private Timer nextRun = () -> {};
    private String lastWarning = "";

    /** @param currentView supplies the current state for retries, because the set of managers may change */
    ArtifactReplicator(ArtifactDirectory files, PeerManagers managers, Supplier<View> currentView) {
        this.files = files;
        this.managers = managers;
        this.currentView = currentView;
    }

    @Override
    public void attach(Timers loopTimers) {
        timers = loopTimers;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        reconcile(view);
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        reconcile(view);
    }

    private void reconcile(View view) throws InterruptedException {
        nextRun.cancel();
        Set<FileReference> referenced = referencedFiles(view).keySet();
        files.retain(referenced.stream().map(FileReference::getDigest).collect(Collectors.toSet()));
        boolean hasAllFiles = true;
        for (FileReference file : referenced) {
            hasAllFiles &= files.has(file.getDigest()) || fetchFromPeers(file, view);
        }
        if (!hasAllFiles) {
            nextRun = timers.after(RETRY_DELAY, () -> reconcile(currentView.get()));
        } else if (files.hasPinnedFiles()) {
            nextRun = timers.after(ArtifactDirectory.GRACE_PERIOD, () -> reconcile(currentView.get()));
        }
    }

    /** Returns the files that the cluster state references, with their descriptions for users. */
    static Map<FileReference, String> referencedFiles(View view) {
        Map<FileReference, String> referenced = new LinkedHashMap<>();
        view.cluster().ifPresent(cluster -> {
            cluster.getPluginsList()
                    .forEach(plugin -> PluginVersions.retained(plugin)
                            .forEach(version -> referenced.put(version.getFile(), "plug-in " + plugin.getName())));
            Stream.of(cluster.getUpgrade().getTo(), cluster.getUpgrade().getFrom())
                    .filter(Release::hasArchive)
                    .forEach(release -> referenced.put(release.getArchive(), "release " + release.getVersion()));
        });
        return referenced;
    }

    private boolean fetchFromPeers(FileReference file, View view) throws InterruptedException {
        String reason = "there is no other manager";
        for (Node manager : managers.list(view)) {
            try {
                files.fetch(file, managers.source(manager));
                lastWarning = "";
                return true;
            } catch (SkepException e) {
                reason = e.line();
            }
        }
        if (!reason.equals(lastWarning)) {
            LOG.warn("Cannot fetch the missing file {} from another manager yet: {}", file.getDigest(), reason);
            lastWarning = reason;
        }
        return false;
    }

    @Override
    public String toString() {
        return "files";
    }
}
