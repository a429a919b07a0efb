package org.skep.protocol.upgrade;

import java.lang.module.ModuleDescriptor.Version;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.NodeDescription;

/** The oldest release that works in one swarm with this version. */
public final class PreviousRelease {

    /** The distribution's {@code lib/previous-release} has the same value. */
    public static final String VERSION = "0.7.0";

    public static final String UPGRADE_HINT = "stop skepd on the node, install the managers' version, and start skepd";

    private PreviousRelease() {}

    /** Whether the node runs a skepd from before the previous release. False for dockerd. */
    public static boolean isTooOld(NodeDescription node) {
        if (node.getFeatureLevel() >= FeatureLevel.KNOWN) {
            return false;
        }
        // The first release reports no version. Unlike dockerd, that release reports its runtime.
        return node.getSkepVersion().isEmpty()
                ? node.getFeatureLevel() == 0
                        && node.getEngine().getPluginsList().stream()
                                .anyMatch(plugin -> plugin.getType().equals("Runtime"))
                : isTooOld(node.getSkepVersion());
    }

    /** Several releases have the same feature level, so only the version number identifies the previous release. */
    public static boolean isTooOld(String version) {
        try {
            return Version.parse(version).compareTo(Version.parse(VERSION)) < 0;
        } catch (IllegalArgumentException e) {
            // Every release has a valid number, so this is a custom build.
            return false;
        }
    }

    /** Returns the cause and the remedy for a node that is too old. */
    public static String problem(NodeDescription node) {
        return ("Skep " + node.getSkepVersion()).strip() + " is too old for this swarm, which requires " + VERSION
                + " or later: " + UPGRADE_HINT;
    }
}
