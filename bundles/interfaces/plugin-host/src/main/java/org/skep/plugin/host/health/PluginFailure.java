package org.skep.plugin.host.health;

import java.util.Comparator;
import java.util.List;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.store.Store;
import org.skep.store.View;

/** A plug-in that does not run on a node, from the same report that {@code plugin ps} shows. */
record PluginFailure(String plugin, String node, String problem) {

    static List<PluginFailure> all(ManagerStore store) {
        return store.findStore().map(Store::view).stream()
                .flatMap(view -> plugins(view).stream().flatMap(plugin -> of(plugin, view).stream()))
                .toList();
    }

    static List<SwarmPlugin> plugins(View view) {
        return view.cluster().map(Cluster::getPluginsList).orElse(List.of());
    }

    static List<PluginFailure> of(SwarmPlugin plugin, View view) {
        return view.nodes().all().stream()
                .filter(PluginFailure::isUp)
                .flatMap(node -> PluginVersions.problem(plugin, node)
                        .map(problem -> new PluginFailure(plugin.getName(), Names.of(node), problem))
                        .stream())
                .sorted(Comparator.comparing(PluginFailure::node))
                .toList();
    }

    static boolean isUp(Node node) {
        return node.getStatus().getState() != NodeStatus.State.DOWN;
    }
}
