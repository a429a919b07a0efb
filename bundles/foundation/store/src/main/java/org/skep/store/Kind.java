package org.skep.store;

/** The kinds of objects in the store. */
public enum Kind {
    CLUSTER,
    NODE,
    SERVICE,
    TASK,
    NETWORK,
    VOLUME,
    SECRET,
    CONFIG,
    REVISION,
    PLUGIN_RESOURCE
}
