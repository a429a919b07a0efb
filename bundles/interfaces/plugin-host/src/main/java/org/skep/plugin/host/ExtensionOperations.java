package org.skep.plugin.host;

import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.control.access.PluginChangeListener;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.cluster.PluginValidator;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.support.DynamicReference;
import org.skep.daemon.PluginCatalog;
import org.skep.protocol.Cluster;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.protocol.extension.SetPluginSettingsRequest;
import org.skep.protocol.extension.StateIndex;
import org.skep.protocol.plugin.DisabledPlugin;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.rules.DisabledPlugins;
import org.skep.store.Store;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the Control API calls for the transactions, controllers and settings of plug-ins. */
@Component(service = {ExtensionOperations.class, ControlMethods.class})
public final class ExtensionOperations implements ControlMethods {

    private static final Logger LOG = LoggerFactory.getLogger(ExtensionOperations.class);
    private static final String BUILT_IN_PREFIX = "org.skep.";

    private final ManagerStore store;
    private final ExtensionRegistry registry;
    private final PluginCommitter committer;
    private final DynamicReference<PluginChangeListener> listener = new DynamicReference<>(() -> {});
    private final DynamicReference<PluginCatalog> catalog = new DynamicReference<>(() -> {});

    @Activate
    public ExtensionOperations(
            @Reference ManagerStore store,
            @Reference ExtensionRegistry registry,
            @Reference PlacementStrategyRegistry strategies,
            @Reference ManagerDriverRegistry drivers) {
        this.store = store;
        this.registry = registry;
        this.committer = new PluginCommitter(
                store,
                new ServiceWriter(
                        strategies,
                        new RoutingMeshValidator(drivers),
                        new VolumeMountValidator(drivers),
                        Clock.systemUTC()),
                this::serviceChanged);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindListener(PluginChangeListener service) {
        listener.bind(service);
    }

    void unbindListener(PluginChangeListener service) {
        listener.unbind(service);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindCatalog(PluginCatalog service) {
        catalog.bind(service);
    }

    void unbindCatalog(PluginCatalog service) {
        catalog.unbind(service);
    }

    private void serviceChanged(String plugin, String user, String service, String change) {
        LOG.info("Plug-in {} changed service {}: {}", plugin, service, change);
        listener.get().ifPresent(present -> present.serviceChanged(plugin, user, service, change));
    }

    public Committer committer() {
        return committer;
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getGetStateIndexMethod(), request -> index(store.view()));
        api.addUnary(ControlGrpc.getCommitPluginTransactionMethod(), this::commit);
        api.addUnary(ControlGrpc.getGetExtensionStatusMethod(), request -> status(request.getReference()));
        api.addAction(ControlGrpc.getSetPluginSettingsMethod(), this::changeSettings);
        PluginPurger purger = new PluginPurger(store, registry);
        api.addAction(ControlGrpc.getPurgePluginMethod(), request -> purger.purge(request.getPlugin()));
    }

    private StateIndex commit(PluginTransaction transaction) {
        // Get the store first: an error after the commit could make the caller repeat the transaction.
        Store local = store.awaitStore();
        committer.commit(transaction, () -> {});
        return index(local.view());
    }

    private static StateIndex index(View view) {
        return StateIndex.newBuilder().setIndex(view.index()).build();
    }

    ExtensionStatus status(String reference) {
        View view = store.view();
        String owner = owner(view, reference);
        ResourceQuota used = ResourceQuota.of(view, owner);
        return ExtensionStatus.newBuilder()
                .setOwner(owner)
                .setDisabledName(new DisabledPlugins(view)
                        .find(owner)
                        .map(DisabledPlugin::getName)
                        .orElse(""))
                .addAllControllers(registry.controllers(owner))
                .addAllSettings(new PluginSettings(owner, registry).list(view))
                .setResources(used.resources())
                .setResourceBytes(used.bytes())
                .build();
    }

    void changeSettings(SetPluginSettingsRequest request) {
        View view = store.view();
        String owner = owner(view, request.getPlugin());
        new DisabledPlugins(view).require(owner, "cannot change settings");
        new PluginSettings(owner, registry).change(store, request.getValuesMap(), request.getResetsList());
    }

    /** Resolves the name or ID of an installed plug-in, a symbolic name, or the short name of a built-in plug-in. */
    private String owner(View view, String reference) {
        List<SwarmPlugin> installed =
                view.cluster().map(Cluster::getPluginsList).orElse(List.of());
        return installed.stream()
                .filter(plugin ->
                        plugin.getName().equals(reference) || plugin.getId().equals(reference))
                .map(SwarmPlugin::getBundle)
                .findFirst()
                .or(() -> catalog.get().stream()
                        .flatMap(present -> present.builtIn().stream())
                        .filter(plugin -> plugin.name().equals(reference)
                                || plugin.bundle().equals(reference))
                        .map(PluginCatalog.BuiltIn::bundle)
                        .findFirst())
                .or(() -> Stream.of(reference, BUILT_IN_PREFIX + reference)
                        .filter(name -> isKnown(view, name))
                        .findFirst())
                .orElseGet(() -> PluginValidator.find(installed, reference).getBundle());
    }

    private boolean isKnown(View view, String owner) {
        return registry.hasServices(owner)
                || view.pluginResources().withIdPrefix(PluginResources.prefix(owner)).stream()
                        .anyMatch(resource -> resource.getOwner().equals(owner));
    }
}
