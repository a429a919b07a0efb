package org.skep.control.testing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.Node;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.extension.SetPluginSettingsRequest;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.plugin.PluginStateList;
import org.skep.protocol.plugin.SwarmPlugin;

/** Fake plug-ins that install on all nodes immediately. A jar is text such as {@code NAME VERSION}. */
public final class FakePlugins implements SwarmBundles {

    private final List<SwarmPlugin> all = new ArrayList<>();
    private final List<Node> nodes;
    /** The error that every node reports. */
    public String problem = "";

    /** The other fields that every node reports. */
    public HostPlugin report = HostPlugin.getDefaultInstance();

    /** The status of plug-ins by symbolic name; an entry need not be installed. */
    public final Map<String, ExtensionStatus> statuses = new HashMap<>();

    public final Map<String, Set<String>> dependents = new HashMap<>();

    /** Each call of {@link #present} reports and removes one of these bundles. */
    public final Queue<String> uninstalling = new ArrayDeque<>();

    public final List<SetPluginSettingsRequest> settingsRequests = new ArrayList<>();

    FakePlugins(FakeLeader leader, List<Node> nodes) {
        this.nodes = nodes;
        leader.on(ControlGrpc.getListPluginStatesMethod(), request -> PluginStateList.getDefaultInstance());
        leader.onChange(ControlGrpc.getRemovePluginMethod(), request -> all.remove(get(request.getReference())));
        leader.onChange(ControlGrpc.getSetPluginSettingsMethod(), settingsRequests::add);
        leader.onChange(ControlGrpc.getPurgePluginMethod(), request -> statuses.remove(request.getPlugin()));
        leader.on(
                ControlGrpc.getListPluginsMethod(),
                request -> PluginList.newBuilder().addAllPlugins(all).build());
        leader.on(ControlGrpc.getGetPluginMethod(), request -> get(request.getReference()));
        leader.on(
                ControlGrpc.getChangePluginsMethod(),
                request -> PluginList.newBuilder()
                        .addAllPlugins(request.getPluginsList().stream()
                                .map(plugin -> plugin.getId().isEmpty() ? install(plugin) : update(plugin))
                                .toList())
                        .build());
        leader.on(ControlGrpc.getGetExtensionStatusMethod(), request -> status(request.getReference()));
    }

    static FileReference replicate(byte[] jar) {
        return FileReference.newBuilder()
                .setDigest(new String(jar))
                .setSize(jar.length)
                .build();
    }

    private SwarmPlugin get(String reference) {
        return all.stream()
                .filter(plugin ->
                        plugin.getName().equals(reference) || plugin.getId().equals(reference))
                .findFirst()
                .orElseThrow(() -> SkepException.state("NOT_FOUND", "no such plugin: " + reference, ""));
    }

    private SwarmPlugin install(SwarmPlugin plugin) {
        SwarmPlugin whole = plugin.toBuilder()
                .setId("plugin" + (all.size() + 1) + "aaaaaaaaaaaaaaaaaa")
                .setCreatedAt(Fakes.ago(60))
                .setUpdatedAt(Fakes.ago(60))
                .build();
        all.add(whole);
        reportOnAllNodes(whole);
        return whole;
    }

    private SwarmPlugin update(SwarmPlugin plugin) {
        all.removeIf(other -> other.getName().equals(plugin.getName()));
        return install(plugin);
    }

    private void reportOnAllNodes(SwarmPlugin plugin) {
        nodes.replaceAll(node -> {
            Node.Builder changed = node.toBuilder();
            changed.getDescriptionBuilder()
                    .clearPlugins()
                    .addPlugins(report.toBuilder()
                            .setId(plugin.getId())
                            .setDigest(plugin.getFile().getDigest())
                            .setProblem(problem));
            return changed.build();
        });
    }

    @Override
    public Set<String> dependents(String name) {
        return dependents.getOrDefault(name, Set.of());
    }

    @Override
    public void remove(String name) {
        throw new UnsupportedOperationException();
    }

    private ExtensionStatus status(String reference) {
        String owner =
                statuses.containsKey(reference) ? reference : get(reference).getBundle();
        return statuses.getOrDefault(owner, ExtensionStatus.getDefaultInstance()).toBuilder()
                .setOwner(owner)
                .build();
    }

    @Override
    public Description check(String file, byte[] jar) {
        if (!uninstalling.isEmpty()) {
            throw SkepException.state("DRIVER_EXISTS", "the driver belongs to " + uninstalling.peek(), "");
        }
        String[] words = new String(jar).split(" ");
        if (words.length != 2) {
            throw SkepException.user("BUNDLE_INVALID", file + " is not a bundle: it is not a jar file", "");
        }
        return new Description(words[0], words[1], "Does it");
    }

    @Override
    public Map<String, State> present() {
        String bundle = uninstalling.poll();
        return bundle == null ? Map.of() : Map.of(bundle, new State("", ""));
    }

    @Override
    public void install(String digest, byte[] jar) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<String, String> disable(Map<String, String> names) {
        throw new UnsupportedOperationException("only the agent disables bundles");
    }

    @Override
    public Map<String, String> enableExcept(Set<String> bundles) {
        throw new UnsupportedOperationException("only the agent enables bundles");
    }
}
