package org.skep.api.swarm;

import java.util.List;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A plug-in's {@linkplain ResourceType#delivered delivered} resources on this node. Each bundle gets its own instance
 * of this service, on workers and managers. The node keeps the resources in memory only.
 */
@ProviderType
public interface NodeResources {

    /**
     * Calls the listener with all resources of a type: once the node has received the resources from a manager, and
     * after each change. Calls are serial, on a thread of the watch, and one call may cover several changes.
     *
     * @throws IllegalArgumentException if the type is not delivered to nodes
     */
    <T extends Record> Watch watch(ResourceType<T> type, Consumer<List<Resource<T>>> listener);
}
