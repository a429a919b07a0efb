package org.skep.agent.plugin;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import org.skep.agent.support.RetryingReconciler;
import org.skep.api.node.SwarmBundles;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;

/**
 * Keeps the swarm's plug-ins installed on this node. Methods must be called on the agent's event loop, unless
 * documented otherwise.
 */
public final class PluginReconciler {

    private final RetryingReconciler<List<SwarmPlugin>, List<HostPlugin>> reconciler;

    /** A running attempt reads this set, so that a blocked start does not delay its replacement. */
    private volatile Set<String> desiredDigests = Set.of();

    public PluginReconciler(Loop loop, ExecutorService blockingExecutor) {
        reconciler = new RetryingReconciler<>(loop, blockingExecutor, List.of(), statuses -> statuses.stream()
                .allMatch(plugin -> plugin.getProblem().isEmpty()));
    }

    /** The status of each plug-in, as reported to managers. May be called from any thread. */
    public List<HostPlugin> state() {
        return reconciler.status();
    }

    public void setBundles(Optional<SwarmBundles> bundles) {
        reconciler.setStep(bundles.map(present -> (desired, session) ->
                new PluginSync(present, session, digest -> desiredDigests.contains(digest)).run(desired)));
    }

    /** @param onStateChange called when {@link #state} changes */
    public void setDesired(List<SwarmPlugin> plugins, WorkerSession session, Runnable onStateChange) {
        desiredDigests =
                plugins.stream().map(plugin -> plugin.getFile().getDigest()).collect(Collectors.toSet());
        reconciler.setDesired(plugins, session, onStateChange);
        // A version that is being replaced must not count as running, because its update may be cancelled.
        reconciler.setInterimStatus(state().stream()
                .map(status -> desiredDigests.contains(status.getDigest())
                        ? status
                        : status.toBuilder().clearDigest().build())
                .toList());
    }

    public void onSessionLost() {
        reconciler.onSessionLost();
    }

    /** Uninstalls all plug-ins when the node leaves its swarm. May block, and may be called from any thread. */
    public static void removeAll(SwarmBundles bundles) throws InterruptedException {
        PluginSync.remove(bundles, bundles.present().keySet());
    }
}
