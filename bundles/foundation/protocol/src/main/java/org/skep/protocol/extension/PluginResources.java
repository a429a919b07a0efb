package org.skep.protocol.extension;

import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;

/** The IDs and the reserved kinds of the resources of plug-ins. */
public final class PluginResources {

    /** The kind that has one resource for each stored setting. */
    public static final String SETTING = ".setting";

    /** The kind whose only resource has the events of the plug-in's last transaction that had events. */
    public static final String EVENTS = ".events";

    private PluginResources() {}

    /** Returns the ID of a resource. The ID is unambiguous, because only the name can contain a slash. */
    public static String id(String owner, String kind, String name) {
        return prefix(owner, kind) + name;
    }

    public static String prefix(String owner) {
        return owner + "/";
    }

    public static String prefix(String owner, String kind) {
        return prefix(owner) + kind + "/";
    }

    public static PluginResource.Builder newBuilder(String owner, String kind, String name) {
        return PluginResource.newBuilder()
                .setId(id(owner, kind, name))
                .setOwner(owner)
                .setKind(kind)
                .setName(name);
    }

    /** Whether Skep manages the resource, and not the plug-in. */
    public static boolean isReserved(PluginResource resource) {
        return resource.getKind().startsWith(".");
    }

    public static boolean isEvents(PluginResource resource) {
        return resource.getKind().equals(EVENTS);
    }

    /** @throws IllegalArgumentException if the stored value does not fit the type */
    public static <T extends Record> Resource<T> decode(PluginResource resource, ResourceType<T> type) {
        try {
            return new Resource<>(
                    resource.getName(),
                    resource.getMeta().getVersion().getIndex(),
                    PluginValues.decode(resource.getValue(), type.valueType()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "cannot read the resource " + resource.getId() + ": " + e.getMessage(), e);
        }
    }
}
