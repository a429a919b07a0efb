package org.skep.shell.commands.plugin;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.plugin.SwarmPlugin;

/** Finds the plug-ins of the swarm that need each other, from the wiring of this node's bundles. */
record PluginDependencies(List<SwarmPlugin> plugins, SwarmBundles bundles) {

    List<String> requiredBy(SwarmPlugin library) {
        Set<String> dependents = bundles.dependents(library.getBundle());
        return names(plugin -> dependents.contains(plugin.getBundle()));
    }

    List<String> requires(SwarmPlugin plugin) {
        return names(library -> bundles.dependents(library.getBundle()).contains(plugin.getBundle()));
    }

    private List<String> names(Predicate<SwarmPlugin> filter) {
        return plugins.stream()
                .filter(filter)
                .map(SwarmPlugin::getName)
                .sorted()
                .toList();
    }
}
