package org.skep.control.server.cluster;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.skep.protocol.Cluster;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/** Advances the updates of plug-ins when nodes report, and when a deadline passes. */
final class PluginUpdateReconciler implements Reconciler {

    private final Store store;
    private Timers timers;
    private Loop.Timer deadlineTimer = () -> {};

    PluginUpdateReconciler(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers value) {
        timers = value;
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        resync(view);
    }

    @Override
    public void resync(View view) throws InterruptedException {
        deadlineTimer.cancel();
        if (!advanced(view).equals(plugins(view))) {
            store.update(tx -> {
                tx.update(tx.cluster().orElseThrow().toBuilder()
                        .clearPlugins()
                        .addAllPlugins(advanced(tx))
                        .build());
                return null;
            });
            // The change of the cluster causes another run.
            return;
        }
        plugins(view).stream()
                .filter(PluginVersions::isUpdating)
                .map(plugin -> PluginRollout.deadline(plugin, plugins(view)))
                .min(Comparator.naturalOrder())
                .ifPresent(deadline -> deadlineTimer =
                        timers.after(Duration.between(timers.now(), deadline), () -> resync(store.view())));
    }

    private List<SwarmPlugin> advanced(View view) {
        List<SwarmPlugin> plugins = plugins(view);
        return plugins.stream().noneMatch(PluginVersions::isUpdating)
                ? plugins
                : plugins.stream()
                        .map(plugin -> new PluginRollout(view.nodes().all(), timers.now()).advance(plugin, plugins))
                        .toList();
    }

    private static List<SwarmPlugin> plugins(View view) {
        return view.cluster().map(Cluster::getPluginsList).orElse(List.of());
    }

    @Override
    public String toString() {
        return "plug-in updates";
    }
}
