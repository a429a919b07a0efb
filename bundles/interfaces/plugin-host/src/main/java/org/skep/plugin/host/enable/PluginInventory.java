package org.skep.plugin.host.enable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.stack.StackSource;
import org.skep.api.swarm.PluginUsage;
import org.skep.control.plugin.PluginService;
import org.skep.control.plugin.PluginServices;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.support.DynamicReference;
import org.skep.daemon.PluginCatalog;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.Cluster;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.DisabledPlugin;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginState;
import org.skep.protocol.plugin.PluginState.State;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.rules.DisabledPlugins;
import org.skep.rules.DriverUsage;
import org.skep.store.View;

/** Lists the built-in and the installed plug-ins, with their declarations and the uses that they report. */
@Component(service = PluginInventory.class)
public final class PluginInventory {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final PluginServices<PluginUsage> usages = new PluginServices<>(TIMEOUT);
    private final PluginServices<StackSource> sources = new PluginServices<>(TIMEOUT);
    private final DynamicReference<PluginCatalog> catalog = new DynamicReference<>(() -> {});
    private final ServiceExtensions extensions;
    private final String version;

    @Activate
    public PluginInventory(@Reference ServiceExtensions extensions, @Reference NodeConfig config) {
        this.extensions = extensions;
        version = config.version();
    }

    /** Optional, because the catalog's bundle starts after the Control API's providers. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindCatalog(PluginCatalog service) {
        catalog.bind(service);
    }

    void unbindCatalog(PluginCatalog service) {
        catalog.unbind(service);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindUsage(ComponentServiceObjects<PluginUsage> objects) {
        usages.bind(objects);
    }

    void unbindUsage(ComponentServiceObjects<PluginUsage> objects) {
        usages.unbind(objects);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSource(ComponentServiceObjects<StackSource> objects) {
        sources.bind(objects);
    }

    void unbindSource(ComponentServiceObjects<StackSource> objects) {
        sources.unbind(objects);
    }

    private PluginCatalog catalog() {
        return catalog.get()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NO_LEADER, "this manager is still starting", "try again in a moment"));
    }

    /** Returns the installed plug-ins first, because their names take precedence. */
    List<KnownPlugin> plugins(View view) {
        List<KnownPlugin> plugins = new ArrayList<>();
        for (SwarmPlugin plugin : view.cluster().map(Cluster::getPluginsList).orElse(List.of())) {
            plugins.add(describe(
                    view,
                    PluginState.newBuilder()
                            .setId(plugin.getId())
                            .setName(plugin.getName())
                            .setBundle(plugin.getBundle())
                            .setVersion(plugin.getVersion())
                            .setDescription(plugin.getDescription()),
                    new SwarmBundles.Drivers(
                            DriverUsage.reported(plugin, view.nodes().all(), HostPlugin::getVolumeDriversList),
                            DriverUsage.reported(plugin, view.nodes().all(), HostPlugin::getNetworkDriversList)),
                    PluginVersions.isUpdating(plugin)
                            ? Optional.of("its update is in progress")
                            : findStopped(plugin.getBundle())));
        }
        for (PluginCatalog.BuiltIn plugin : catalog().builtIn()) {
            plugins.add(describe(
                    view,
                    PluginState.newBuilder()
                            .setName(plugin.name())
                            .setBundle(plugin.bundle())
                            .setVersion(version)
                            .setDescription(plugin.description())
                            .setState(plugin.required() ? State.REQUIRED : State.ENABLED),
                    plugin.drivers(),
                    findStopped(plugin.bundle())));
        }
        return plugins;
    }

    /** Only a running plug-in declares its options and reports its users. */
    private Optional<String> findStopped(String bundle) {
        return catalog().isRunning(bundle)
                ? Optional.empty()
                : Optional.of("its users are unknown while " + bundle + " does not run on the leader");
    }

    private KnownPlugin describe(
            View view, PluginState.Builder state, SwarmBundles.Drivers drivers, Optional<String> obstacle) {
        Optional<DisabledPlugin> stored = new DisabledPlugins(view).find(state.getBundle());
        if (stored.isPresent()) {
            return new KnownPlugin(state.setState(State.DISABLED).build(), stored.get(), Optional.empty());
        }
        DisabledPlugin.Builder declarations = DisabledPlugin.newBuilder()
                .setBundle(state.getBundle())
                .setName(state.getName())
                .addAllVolumeDrivers(drivers.volume())
                .addAllNetworkDrivers(drivers.network());
        extensions
                .optionsOf(state.getBundle())
                .forEach(option -> declarations.addOptions(DisabledPlugins.record(option)));
        sources.all().stream()
                .filter(source -> source.owner().equals(state.getBundle()))
                .flatMap(source -> callUnlessFaulty(source, StackSource::flags).stream())
                .forEach(flag -> declarations.addDeployFlags(flag.name()));
        return new KnownPlugin(state.build(), declarations.build(), obstacle);
    }

    Set<String> dependents(String bundle) {
        return catalog().dependents(bundle);
    }

    /** @param required the plug-ins whose failure to respond is an error */
    List<PluginUsage.Use> reportedUses(Set<String> required) {
        return usages.all().stream()
                .flatMap(usage -> (required.contains(usage.owner())
                                ? call(usage, PluginUsage::uses)
                                : callUnlessFaulty(usage, PluginUsage::uses))
                        .stream())
                .toList();
    }

    private static <S, T> List<T> call(PluginService<S> service, Function<S, List<T>> method) {
        return service.start(method.andThen(List::copyOf)).getOrCancel();
    }

    /** A faulty plug-in must not prevent the listing or the change of other plug-ins. */
    private static <S, T> List<T> callUnlessFaulty(PluginService<S> service, Function<S, List<T>> method) {
        try {
            return call(service, method);
        } catch (SkepException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            return List.of();
        }
    }
}
