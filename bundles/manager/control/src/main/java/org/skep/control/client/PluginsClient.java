package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.skep.control.LeaderStub;
import org.skep.control.Plugins;
import org.skep.control.server.cluster.PluginValidator;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.SwarmPlugin;

/**
 * Implements {@link Plugins} with calls to the leader.
 *
 * @param replicateJar replicates a jar to the managers
 * @param olderLeader whether the leader may lack the calls for controllers and settings
 */
record PluginsClient(LeaderStub api, Function<byte[], FileReference> replicateJar, BooleanSupplier olderLeader)
        implements Plugins {

    @Override
    public List<SwarmPlugin> list() {
        return api.call(leader -> leader.listPlugins(ListRequest.getDefaultInstance()))
                .getPluginsList();
    }

    @Override
    public SwarmPlugin get(String reference) {
        return api.call(leader -> leader.getPlugin(reference(reference)));
    }

    @Override
    public SwarmPlugin install(SwarmPlugin plugin, byte[] jar) {
        SwarmPlugin complete = withFile(plugin, jar);
        return api.call(leader -> leader.createPlugin(complete));
    }

    @Override
    public SwarmPlugin update(SwarmPlugin plugin, byte[] jar) {
        SwarmPlugin complete = withFile(plugin, jar);
        return api.call(leader -> leader.updatePlugin(complete));
    }

    /**
     * Replicates the jar, and returns the plug-in with a reference to the jar. Validates the plug-in first, so that
     * managers do not replicate a jar that the swarm would reject.
     */
    private SwarmPlugin withFile(SwarmPlugin plugin, byte[] jar) {
        PluginValidator.check(list(), plugin);
        return plugin.toBuilder().setFile(replicateJar.apply(jar)).build();
    }

    @Override
    public ExtensionStatus status(String reference) {
        return olderLeader.getAsBoolean()
                ? ExtensionStatus.newBuilder()
                        .setOwner(get(reference).getBundle())
                        .build()
                : api.call(leader -> leader.getExtensionStatus(reference(reference)));
    }
}
