package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.SwarmPlugin;

/**
 * Manages plug-ins: OSGi bundles that the swarm installs on all nodes. Each node reports plug-in status in its
 * description.
 *
 * @param validate checks a requested plug-in against the installed plug-ins
 * @param replicateJar replicates a jar to the managers
 * @param olderLeader whether the leader may lack the calls for controllers and settings
 */
public record Plugins(
        LeaderStub api,
        BiConsumer<List<SwarmPlugin>, SwarmPlugin> validate,
        Function<byte[], FileReference> replicateJar,
        BooleanSupplier olderLeader) {

    /** Returns the plug-ins in order of installation. */
    public List<SwarmPlugin> list() {
        return api.call(leader -> leader.listPlugins(ListRequest.getDefaultInstance()))
                .getPluginsList();
    }

    /** @param reference a name, an ID, or a unique prefix of an ID */
    public SwarmPlugin get(String reference) {
        return api.call(leader -> leader.getPlugin(reference(reference)));
    }

    /**
     * Adds a plug-in to the swarm. The nodes install it asynchronously. If this method fails, the swarm is unchanged.
     *
     * @param plugin the name, and the metadata from the jar's manifest
     * @throws org.skep.api.SkepException {@code NAME_CONFLICT} if the name or the bundle is already installed;
     *     {@code TOO_FEW_COPIES} if the jar cannot be replicated to a majority of the managers
     */
    public SwarmPlugin install(SwarmPlugin plugin, byte[] jar) {
        SwarmPlugin complete = withFile(plugin, jar);
        return api.call(leader -> leader.createPlugin(complete));
    }

    /**
     * Starts an update of a plug-in, which the leader continues. If this method fails, the swarm is unchanged.
     *
     * @param plugin the ID, and the metadata from the new jar's manifest
     * @throws org.skep.api.SkepException {@code NOT_FOUND}; {@code TOO_FEW_COPIES} if the jar cannot be replicated to a
     *     majority of the managers
     */
    public SwarmPlugin update(SwarmPlugin plugin, byte[] jar) {
        SwarmPlugin complete = withFile(plugin, jar);
        return api.call(leader -> leader.updatePlugin(complete));
    }

    /**
     * Replicates the jar, and returns the plug-in with a reference to the jar. Validates the plug-in first, so that
     * managers do not replicate a jar that the swarm would reject.
     */
    private SwarmPlugin withFile(SwarmPlugin plugin, byte[] jar) {
        validate.accept(list(), plugin);
        return plugin.toBuilder().setFile(replicateJar.apply(jar)).build();
    }

    /**
     * Returns the controllers, settings and resource use of a plug-in on the leader.
     *
     * @param reference as for {@link #get}, or a bundle's symbolic name, or the name of a built-in plug-in
     */
    public ExtensionStatus status(String reference) {
        return olderLeader.getAsBoolean()
                ? ExtensionStatus.newBuilder()
                        .setOwner(get(reference).getBundle())
                        .build()
                : api.call(leader -> leader.getExtensionStatus(reference(reference)));
    }
}
