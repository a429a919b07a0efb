package org.skep.plugin.host;

import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.store.TableIndex;
import org.skep.store.View;

/**
 * The use of one plug-in's quota. Settings and events do not count.
 *
 * @param bytes the serialized size of the names and values
 */
public record ResourceQuota(long resources, long bytes) {

    public static final String EXCEEDED = "QUOTA_EXCEEDED";

    static final int MAX_RESOURCE_BYTES = 256 << 10;
    private static final int MAX_RESOURCES = 10_000;
    private static final long MAX_BYTES = 16 << 20;
    private static final int RESERVED_RESOURCES = 1_000;
    private static final long RESERVED_BYTES = 1 << 20;

    private static final Object COUNT_INDEX = new Object();
    private static final Object SIZE_INDEX = new Object();

    static ResourceQuota of(View view, String owner) {
        Function<PluginResource, Stream<String>> counted =
                resource -> PluginResources.isReserved(resource) ? Stream.empty() : Stream.of("");
        String prefix = PluginResources.prefix(owner);
        return new ResourceQuota(
                view.pluginResources().weight(new TableIndex<>(COUNT_INDEX, prefix, counted)),
                view.pluginResources().weight(new TableIndex<>(SIZE_INDEX, prefix, counted, ResourceQuota::size)));
    }

    private static long size(PluginResource resource) {
        return (long) resource.getName().length() + resource.getValue().getSerializedSize();
    }

    static void checkSize(PluginResource resource) {
        int size = resource.getValue().getSerializedSize();
        if (size > MAX_RESOURCE_BYTES) {
            throw SkepException.user(
                    EXCEEDED,
                    "resource " + resource.getId() + " has " + size + " bytes",
                    "at most " + MAX_RESOURCE_BYTES);
        }
    }

    /** Whether full managers still store this much for a plug-in. */
    boolean isWithinReserve() {
        return resources <= RESERVED_RESOURCES && bytes <= RESERVED_BYTES;
    }

    /** Refuses only growth, so that a plug-in that exceeds its quota after a restore can still free space. */
    void checkGrowthFrom(ResourceQuota before, String owner) {
        if (resources > MAX_RESOURCES && resources > before.resources || bytes > MAX_BYTES && bytes > before.bytes) {
            throw SkepException.state(
                    EXCEEDED,
                    "plugin " + owner + " would store " + resources + " resources with " + bytes + " bytes",
                    "a plugin can store " + MAX_RESOURCES + " resources with " + MAX_BYTES
                            + " bytes: remove some of its objects");
        }
    }
}
