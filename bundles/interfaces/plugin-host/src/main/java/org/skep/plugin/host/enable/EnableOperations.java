package org.skep.plugin.host.enable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.PluginUsage;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.cluster.PluginValidator;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Cluster;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.plugin.DisabledPlugin;
import org.skep.protocol.plugin.EnablePluginsRequest;
import org.skep.protocol.plugin.PluginState;
import org.skep.protocol.plugin.PluginStateList;
import org.skep.rules.DisabledPlugins;
import org.skep.store.View;

/** Serves the Control API calls that list, enable and disable built-in and installed plug-ins. */
@Component
public final class EnableOperations implements ControlMethods {

    /** Limits the size of a response and of an error message. */
    private static final int MAX_USERS = 20;

    private final ManagerStore store;
    private final PluginInventory inventory;

    @Activate
    public EnableOperations(@Reference ManagerStore store, @Reference PluginInventory inventory) {
        this.store = store;
        this.inventory = inventory;
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getListPluginStatesMethod(), request -> list());
        api.addUnary(ControlGrpc.getEnablePluginsMethod(), this::change);
    }

    PluginStateList list() {
        View view = store.view();
        List<KnownPlugin> all = inventory.plugins(view);
        List<PluginUsage.Use> reported = inventory.reportedUses(Set.of());
        PluginStateList.Builder list = PluginStateList.newBuilder();
        all.forEach(plugin -> list.addPlugins(
                plugin.state().toBuilder().addAllUsers(users(plugin, view, reported, dependents(plugin, all)))));
        return list.build();
    }

    PluginStateList change(EnablePluginsRequest request) {
        View view = store.view();
        List<KnownPlugin> all = inventory.plugins(view);
        List<KnownPlugin> named = request.getReferencesList().stream()
                .map(reference -> find(all, view, reference))
                .distinct()
                .toList();
        long switches = request.getEnabled()
                ? enable(named, all)
                : disable(named.stream().filter(plugin -> !plugin.isDisabled()).toList(), all);
        return PluginStateList.newBuilder()
                .setSwitches(switches)
                .addAllPlugins(named.stream().map(KnownPlugin::state).toList())
                .build();
    }

    private static KnownPlugin find(List<KnownPlugin> all, View view, String reference) {
        return all.stream()
                .filter(plugin ->
                        plugin.name().equals(reference) || plugin.bundle().equals(reference))
                .findFirst()
                .or(() -> PluginValidator.findIfPresent(
                                view.cluster().orElseThrow().getPluginsList(), reference)
                        .map(installed -> find(all, view, installed.getBundle())))
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NOT_FOUND,
                        "plugin " + ErrorValues.sanitize(reference) + " not found",
                        "\"plugin ls --all\" lists the plugins; the shell and the core are not plugins"));
    }

    private long enable(List<KnownPlugin> named, List<KnownPlugin> all) {
        Map<KnownPlugin, Set<String>> dependents = all.stream()
                .collect(Collectors.toMap(plugin -> plugin, plugin -> inventory.dependents(plugin.bundle())));
        return update(all, (view, disabled) -> {
            disabled.removeIf(stored -> bundles(named).contains(stored.getBundle()));
            for (KnownPlugin plugin : named) {
                String needed = all.stream()
                        .filter(other -> other.isDisabled() && !named.contains(other))
                        .filter(other -> dependents.get(other).contains(plugin.bundle()))
                        .map(KnownPlugin::name)
                        .collect(Collectors.joining(" "));
                if (!needed.isEmpty()) {
                    throw SkepException.state(
                            "BUNDLE_NEEDED",
                            "cannot enable plugin " + plugin.name() + ": it needs disabled plugins",
                            "run \"plugin enable " + needed + " " + plugin.name() + "\"");
                }
            }
        });
    }

    private long disable(List<KnownPlugin> named, List<KnownPlugin> all) {
        List<PluginUsage.Use> reported = inventory.reportedUses(bundles(named));
        List<KnownPlugin> others =
                all.stream().filter(plugin -> !named.contains(plugin)).toList();
        Map<KnownPlugin, List<KnownPlugin>> dependents =
                named.stream().collect(Collectors.toMap(plugin -> plugin, plugin -> dependents(plugin, others)));
        return update(all, (view, disabled) -> {
            for (KnownPlugin plugin : named) {
                String failure = "cannot disable plugin " + plugin.name() + ": ";
                if (plugin.state().getState() == PluginState.State.REQUIRED) {
                    throw SkepException.state("BUNDLE_PROTECTED", failure + "it is part of the core", "");
                }
                if (plugin.obstacle().isPresent()) {
                    throw SkepException.state(
                            ErrorCodes.IN_USE,
                            failure + plugin.obstacle().get(),
                            "try again when the plugin runs there, or see \"plugin ps " + plugin.name() + "\"");
                }
                List<String> users = users(plugin, view, reported, dependents.get(plugin));
                if (!users.isEmpty()) {
                    throw SkepException.state(
                            ErrorCodes.IN_USE,
                            failure + "it is used by " + String.join(", ", users),
                            dependents.get(plugin).isEmpty()
                                    ? "change or remove the objects first"
                                    : "name the plugins that use it in the same command");
                }
                disabled.add(plugin.declarations());
            }
        });
    }

    /**
     * Changes the list of disabled plug-ins, unless that list has changed since the checks before the transaction.
     *
     * @return the number that each node reports when the node has applied the change
     */
    private long update(List<KnownPlugin> all, BiConsumer<View, List<DisabledPlugin>> change) {
        return store.update(tx -> {
            DisabledPlugins stored = new DisabledPlugins(tx);
            if (all.stream()
                    .anyMatch(plugin ->
                            plugin.isDisabled() != stored.find(plugin.bundle()).isPresent())) {
                throw SkepException.state(
                        ErrorCodes.OUT_OF_SEQUENCE, "another command has enabled or disabled a plugin", "try again");
            }
            List<DisabledPlugin> disabled = new ArrayList<>(stored.all());
            change.accept(tx, disabled);
            Cluster cluster = tx.cluster().orElseThrow();
            tx.update(cluster.toBuilder()
                    .setPluginSwitches(cluster.getPluginSwitches() + 1)
                    .clearDisabledPlugins()
                    .addAllDisabledPlugins(disabled)
                    .build());
            return cluster.getPluginSwitches() + 1;
        });
    }

    private static Set<String> bundles(List<KnownPlugin> plugins) {
        return plugins.stream().map(KnownPlugin::bundle).collect(Collectors.toSet());
    }

    private List<KnownPlugin> dependents(KnownPlugin plugin, List<KnownPlugin> candidates) {
        Set<String> bundles = inventory.dependents(plugin.bundle());
        return candidates.stream()
                .filter(other -> !other.isDisabled() && bundles.contains(other.bundle()))
                .toList();
    }

    private static List<String> users(
            KnownPlugin plugin, View view, List<PluginUsage.Use> reported, List<KnownPlugin> dependents) {
        Set<String> users = new TreeSet<>(new DisabledPlugins(view).users(plugin.declarations()));
        dependents.forEach(dependent -> users.add("plugin " + dependent.name()));
        reported.stream()
                .filter(use -> plugin.bundle().equals(use.bundle()))
                .forEach(use -> users.add(ErrorValues.sanitize(use.user())));
        return Stream.concat(
                        users.stream().limit(MAX_USERS),
                        users.size() > MAX_USERS ? Stream.of((users.size() - MAX_USERS) + " more") : Stream.empty())
                .toList();
    }
}
