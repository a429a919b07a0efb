package org.skep.control.server.cluster;

import java.io.ByteArrayInputStream;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.FeatureLevelCheck;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.support.DynamicReference;
import org.skep.files.SwarmFiles;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.Times;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.plugin.PluginVersion;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.store.View;

/** Serves the Control API calls for plug-ins, which are stored as a list in the cluster object. */
@Component(service = {PluginOperations.class, ControlMethods.class})
public final class PluginOperations implements ControlMethods {

    private static final int MAX_DESCRIPTION_LENGTH = 200;

    private final ManagerStore store;
    private final Clock clock;
    private final DynamicReference<SwarmFiles> files = new DynamicReference<>(() -> {});

    @Activate
    public PluginOperations(@Reference ManagerStore store) {
        this(store, Clock.systemUTC());
    }

    PluginOperations(ManagerStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindFiles(SwarmFiles service) {
        files.bind(service);
    }

    void unbindFiles(SwarmFiles service) {
        files.unbind(service);
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getListPluginsMethod(), call -> PluginList.newBuilder()
                .addAllPlugins(list(store.view()))
                .build());
        api.addUnary(
                ControlGrpc.getGetPluginMethod(),
                call -> PluginValidator.find(list(store.view()), call.getReference()));
        api.addUnary(ControlGrpc.getCreatePluginMethod(), this::create);
        api.addUnary(ControlGrpc.getUpdatePluginMethod(), this::update);
        api.addAction(ControlGrpc.getRemovePluginMethod(), call -> remove(call.getReference()));
    }

    /** Replicates a jar to a majority of the managers. */
    public FileReference replicate(byte[] jar) {
        try {
            SwarmFiles artifactStore = files.get()
                    .orElseThrow(() -> SkepException.state(
                            ErrorCodes.NO_LEADER, "this manager is still starting", "try again in a moment"));
            // Store the jar on this manager, then copy it to the other managers.
            FileReference file = artifactStore.keep(new ByteArrayInputStream(jar));
            artifactStore.share(file);
            return file;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED, "interrupted while the file was copied", "nothing has changed");
        }
    }

    private static List<SwarmPlugin> list(View view) {
        return view.cluster().map(Cluster::getPluginsList).orElse(List.of());
    }

    public SwarmPlugin create(SwarmPlugin requested) {
        SwarmPlugin plugin = withSafeDescription(requested).toBuilder()
                .setId(Ids.random())
                .clearPrevious()
                .clearUpdate()
                .setCreatedAt(Times.timestamp(clock.instant()))
                .setUpdatedAt(Times.timestamp(clock.instant()))
                .build();
        return change((view, plugins) -> {
            PluginValidator.check(plugins, plugin.toBuilder().clearId().build());
            plugins.add(plugin);
            return plugin;
        });
    }

    public SwarmPlugin update(SwarmPlugin requested) {
        SwarmPlugin sanitized = withSafeDescription(requested);
        String leaderId = store.nodeId();
        return change((view, plugins) -> {
            PluginValidator.check(plugins, sanitized);
            SwarmPlugin installed = PluginValidator.find(plugins, sanitized.getId());
            PluginVersion target = PluginVersions.current(sanitized);
            // An older manager that becomes the leader would not continue the update.
            SwarmPlugin changed = new FeatureLevelCheck(view).supports(FeatureLevel.SAFE_PLUGINS)
                    ? new PluginRollout(view.nodes().all(), clock.instant()).start(installed, target, leaderId)
                    : PluginVersions.with(installed, target).toBuilder()
                            .setUpdatedAt(Times.timestamp(clock.instant()))
                            .build();
            plugins.set(plugins.indexOf(installed), changed);
            return changed;
        });
    }

    public void remove(String reference) {
        change((view, plugins) -> plugins.remove(PluginValidator.find(plugins, reference)));
    }

    /**
     * Truncates the description and removes control characters, because the description comes from the jar, is sent to
     * every node, and is printed on terminals.
     */
    private static SwarmPlugin withSafeDescription(SwarmPlugin plugin) {
        String text = plugin.getDescription().replaceAll("\\p{Cntrl}", " ");
        return plugin.toBuilder()
                .setDescription(text.substring(0, Math.min(MAX_DESCRIPTION_LENGTH, text.length())))
                .build();
    }

    private <T> T change(BiFunction<View, List<SwarmPlugin>, T> change) {
        return store.update(tx -> {
            Cluster cluster = ClusterOperations.cluster(tx);
            List<SwarmPlugin> plugins = new ArrayList<>(cluster.getPluginsList());
            T result = change.apply(tx, plugins);
            tx.update(cluster.toBuilder().clearPlugins().addAllPlugins(plugins).build());
            return result;
        });
    }
}
