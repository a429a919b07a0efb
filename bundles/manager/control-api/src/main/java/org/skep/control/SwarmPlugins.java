package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.plugin.PluginState;
import org.skep.protocol.plugin.SwarmPlugin;

/**
 * Manages plug-ins: OSGi bundles that the swarm installs on all nodes. Each node reports plug-in status in its
 * description.
 *
 * @param validate checks a requested plug-in against the installed plug-ins
 * @param replicateJar replicates a jar to the managers
 */
public record SwarmPlugins(
        LeaderStub api,
        BiConsumer<List<SwarmPlugin>, SwarmPlugin> validate,
        Function<byte[], FileReference> replicateJar) {

    /** Returns the plug-ins in order of installation. */
    public List<SwarmPlugin> list() {
        return api.call(leader -> leader.listPlugins(ListRequest.getDefaultInstance()))
                .getPluginsList();
    }

    /** Returns the built-in and the installed plug-ins, with their users. */
    public List<PluginState> states() {
        return api.call(leader -> leader.listPluginStates(ListRequest.getDefaultInstance()))
                .getPluginsList();
    }

    /** @param reference a name, an ID, or a unique prefix of an ID */
    public SwarmPlugin get(String reference) {
        return api.call(leader -> leader.getPlugin(reference(reference)));
    }

    /**
     * Installs the plug-ins without an ID, and starts an update of the others. The nodes apply the change
     * asynchronously. If this method fails, the swarm is unchanged.
     *
     * @param jars the jar of each plug-in
     * @throws org.skep.api.SkepException {@code NAME_CONFLICT} if a name or a bundle is already installed;
     *     {@code TOO_FEW_COPIES} if a jar cannot be replicated to a majority of the managers
     */
    public List<SwarmPlugin> change(List<SwarmPlugin> plugins, List<byte[]> jars) {
        // Validate first, so that managers do not replicate a jar that the swarm would reject.
        List<SwarmPlugin> installed = list();
        plugins.forEach(plugin -> validate.accept(installed, plugin));
        return change(IntStream.range(0, plugins.size())
                .mapToObj(i -> plugins.get(i).toBuilder()
                        .setFile(replicateJar.apply(jars.get(i)))
                        .build())
                .toList());
    }

    /** Like the other method, for jars that the managers have. */
    public List<SwarmPlugin> change(List<SwarmPlugin> plugins) {
        return api.call(leader -> leader.changePlugins(
                        PluginList.newBuilder().addAllPlugins(plugins).build()))
                .getPluginsList();
    }

    /**
     * Returns the controllers, settings and resource use of a plug-in on the leader.
     *
     * @param reference as for {@link #get}, or a bundle's symbolic name, or the name of a built-in plug-in
     */
    public ExtensionStatus status(String reference) {
        return api.call(leader -> leader.getExtensionStatus(reference(reference)));
    }
}
