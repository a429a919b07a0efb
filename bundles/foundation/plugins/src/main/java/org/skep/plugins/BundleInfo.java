package org.skep.plugins;

/**
 * An OSGi bundle on this node.
 *
 * @param state the OSGi bundle state in lower case, such as {@code active}
 * @param origin how the bundle was installed
 */
public record BundleInfo(long id, String name, String version, String state, int startLevel, Origin origin) {

    /** How a bundle was installed, which also determines how it can be removed. */
    public enum Origin {
        /** Part of the distribution; cannot be uninstalled. */
        SKEP,
        /** Installed on this node with {@code bundle install}. */
        INSTALLED,
        /** Installed on all nodes of the swarm with {@code plugin install}. */
        SWARM,
        /** Installed from a file in the {@code deploy} directory. */
        DEPLOYED
    }
}
