package org.skep.compose;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Derives the names of swarm objects from the keys of a Compose project. */
public final class SwarmNames {

    /** The maximum length of a service or network name, which must be a valid DNS label. */
    public static final int MAX_DNS_LABEL = 63;

    private static final int HASH_LENGTH = 8;

    private SwarmNames() {}

    /** Replaces dots with dashes, because swarm service and network names cannot contain dots. */
    public static String undotted(String key) {
        return key.replace('.', '-');
    }

    /** Returns the full name of a service in the swarm, such as {@code shop_web}. */
    public static String service(String project, String key) {
        return shortened(project + "_" + undotted(key), MAX_DNS_LABEL);
    }

    /**
     * Replaces the end of a name that is too long with a hash of the whole name. The hash function must not change,
     * because existing objects are found by the shortened name.
     */
    public static String shortened(String name, int maxLength) {
        if (name.length() <= maxLength) {
            return name;
        }
        String hash =
                UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
        return name.substring(0, maxLength - HASH_LENGTH - 1) + "-" + hash.substring(0, HASH_LENGTH);
    }
}
