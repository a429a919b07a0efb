package org.skep.agent.plugin;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.agent.support.RetryingReconciler;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;

/**
 * Keeps the swarm's plug-ins installed on this node. Methods must be called on the agent's event loop, unless
 * documented otherwise.
 */
public final class PluginReconciler {

    private final Loop loop;
    private final RetryingReconciler<PluginList, Status> reconciler;

    private record Status(List<HostPlugin> plugins, long switches) {}

    /** A running attempt reads this set, so that a blocked start does not delay its replacement. */
    private volatile Set<String> desiredDigests = Set.of();

    public PluginReconciler(Loop loop, ExecutorService blockingExecutor) {
        this.loop = loop;
        reconciler = new RetryingReconciler<>(
                loop,
                blockingExecutor,
                new Status(List.of(), 0),
                status -> status.plugins().stream()
                        .allMatch(plugin -> plugin.getProblem().isEmpty()));
    }

    /** The status of each plug-in, as reported to managers. May be called from any thread. */
    public List<HostPlugin> state() {
        return reconciler.status().plugins();
    }

    /** The last change of the disabled plug-ins that {@link #state} includes. */
    public long switches() {
        return reconciler.status().switches();
    }

    public void setBundles(Optional<SwarmBundles> bundles) {
        reconciler.setStep(bundles.map(present -> (desired, session) -> new Status(
                new PluginSync(
                                present,
                                session,
                                digest -> desiredDigests.contains(digest),
                                names -> loop.execute(() -> onRestart(desired.getPluginsList(), names)))
                        .run(desired),
                desired.getSwitches())));
    }

    /** @param onStateChange called when {@link #state} changes */
    public void setDesired(PluginList plugins, WorkerSession session, Runnable onStateChange) {
        desiredDigests = plugins.getPluginsList().stream()
                .map(plugin -> plugin.getFile().getDigest())
                .collect(Collectors.toSet());
        reconciler.setDesired(plugins, session, onStateChange);
        // A version that is being replaced must not count as running, because its update may be cancelled.
        reportAsPending(status -> !desiredDigests.contains(status.getDigest()));
    }

    private void onRestart(List<SwarmPlugin> plugins, Set<String> names) {
        Set<String> ids = plugins.stream()
                .filter(plugin -> names.contains(plugin.getBundle()))
                .map(SwarmPlugin::getId)
                .collect(Collectors.toSet());
        reportAsPending(status -> status.getProblem().isEmpty() && ids.contains(status.getId()));
    }

    private void reportAsPending(Predicate<HostPlugin> isPending) {
        reconciler.setInterimStatus(new Status(
                state().stream()
                        .map(status -> isPending.test(status)
                                ? status.toBuilder().clearDigest().build()
                                : status)
                        .toList(),
                switches()));
    }

    public void onSessionLost() {
        reconciler.onSessionLost();
    }

    /** Uninstalls all plug-ins when the node leaves its swarm. May block, and may be called from any thread. */
    public static void removeAll(SwarmBundles bundles) throws InterruptedException {
        PluginSync.remove(bundles, bundles.present().keySet());
    }
}
