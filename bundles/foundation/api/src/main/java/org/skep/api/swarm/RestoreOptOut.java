package org.skep.api.swarm;

/**
 * A resource that keeps a restore into a running swarm from recreating the missing resources of its plug-in. The
 * opt-out also applies to backups that are older than this resource, and while the plug-in is stopped. A restore after
 * the loss of all managers still restores all resources.
 */
public record RestoreOptOut() {

    public static final ResourceType<RestoreOptOut> TYPE = ResourceType.of("skep-restore-opt-out", RestoreOptOut.class);

    /** Stores the opt-out. Writes nothing if the plug-in has already opted out. */
    public static void store(SwarmTransaction tx) {
        tx.put(TYPE, "all", new RestoreOptOut());
    }
}
