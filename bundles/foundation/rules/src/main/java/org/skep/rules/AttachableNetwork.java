package org.skep.rules;

/** Computes how many addresses an attachable overlay network needs. */
public final class AttachableNetwork {

    /** One address for the host, and the rest for its standalone containers. */
    private static final int ADDRESSES_PER_HOST = 8;

    private AttachableNetwork() {}

    public static int addresses(int hosts) {
        return Math.max(hosts, 1) * ADDRESSES_PER_HOST;
    }
}
