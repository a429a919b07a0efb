package org.skep.control.server.cluster;

import com.google.protobuf.Timestamp;
import java.io.ByteArrayInputStream;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.support.DynamicReference;
import org.skep.files.SwarmFiles;
import org.skep.protocol.Cluster;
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
        api.addUnary(ControlGrpc.getListPluginsMethod(), _ -> response(list(store.view())));
        api.addUnary(
                ControlGrpc.getGetPluginMethod(),
                call -> PluginValidator.find(list(store.view()), call.getReference()));
        api.addUnary(ControlGrpc.getCreatePluginMethod(), this::create);
        api.addUnary(ControlGrpc.getUpdatePluginMethod(), this::update);
        api.addUnary(ControlGrpc.getChangePluginsMethod(), call -> response(apply(call.getPluginsList())));
        api.addAction(ControlGrpc.getRemovePluginMethod(), call -> remove(call.getReference()));
    }

    private static PluginList response(List<SwarmPlugin> plugins) {
        return PluginList.newBuilder().addAllPlugins(plugins).build();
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
        return apply(List.of(requested.toBuilder().clearId().build())).get(0);
    }

    public SwarmPlugin update(SwarmPlugin requested) {
        return apply(List.of(requested)).get(0);
    }

    /** Installs the plug-ins without an ID, and starts one update of the others. */
    List<SwarmPlugin> apply(List<SwarmPlugin> requests) {
        String leaderId = store.nodeId();
        return change((view, plugins) -> {
            Map<String, PluginVersion> targets = new HashMap<>();
            List<String> ids = new ArrayList<>();
            for (SwarmPlugin request : requests) {
                PluginValidator.check(plugins, request);
                SwarmPlugin sanitized = withSafeDescription(request);
                String id = request.getId().isEmpty()
                        ? Ids.random()
                        : PluginValidator.find(plugins, request.getId()).getId();
                ids.add(id);
                if (request.getId().isEmpty()) {
                    plugins.add(PluginVersions.withoutHistory(sanitized).toBuilder()
                            .setId(id)
                            .setCreatedAt(now())
                            .setUpdatedAt(now())
                            .build());
                } else {
                    targets.put(id, PluginVersions.current(sanitized));
                }
            }
            if (ids.size() > 1) {
                joinGroups(plugins, ids);
            }
            Collections.copy(
                    plugins, new PluginRollout(view.nodes().all(), clock.instant()).start(plugins, targets, leaderId));
            return ids.stream().map(id -> PluginValidator.find(plugins, id)).toList();
        });
    }

    /** Groups are merged, because a node that was down must catch up with several updates at once. */
    private static void joinGroups(List<SwarmPlugin> plugins, List<String> ids) {
        List<String> groups = ids.stream()
                .map(id -> PluginVersions.group(PluginValidator.find(plugins, id)))
                .toList();
        plugins.replaceAll(plugin -> groups.contains(PluginVersions.group(plugin))
                ? plugin.toBuilder().setGroup(groups.get(0)).build()
                : plugin);
    }

    private Timestamp now() {
        return Times.timestamp(clock.instant());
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
            Set<String> removed = cluster.getPluginsList().stream()
                    .map(SwarmPlugin::getBundle)
                    .collect(Collectors.toCollection(HashSet::new));
            plugins.forEach(plugin -> removed.remove(plugin.getBundle()));
            tx.update(cluster.toBuilder()
                    .clearPlugins()
                    .addAllPlugins(plugins)
                    .clearDisabledPlugins()
                    .addAllDisabledPlugins(cluster.getDisabledPluginsList().stream()
                            .filter(plugin -> !removed.contains(plugin.getBundle()))
                            .toList())
                    .build());
            return result;
        });
    }
}
