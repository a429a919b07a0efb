package org.skep.protocol;

import java.util.Collection;
import java.util.List;

/**
 * A number that identifies the object kinds and formats that a Skep version supports. Managers of adjacent versions run
 * together during an upgrade, so a new feature is not used until all managers support it.
 *
 * <p>To add a level, increment {@link #KNOWN} and the distribution's {@code lib/feature-level} with a release. Declare
 * fields that managers of the previous release would ignore as {@code since} the new level (see {@code feature.proto}).
 */
public final class FeatureLevel {

    /** The level of this version. A node that runs dockerd reports no level, which counts as 0. */
    public static final int KNOWN = 6;

    /** Version 0.7.0 creates objects without {@code created_index}, and does not report its local users. */
    public static final int RECORDED_FACTS = 6;

    /** A node with version 0.7.0 cannot rename an old copy. */
    public static final int OLD_COPIES = 6;

    private FeatureLevel() {}

    /** Returns the lowest level of the managers among these nodes, but at most {@link #KNOWN}. */
    public static int common(Collection<Node> nodes) {
        return nodes.stream()
                .filter(FeatureLevel::isManager)
                .mapToInt(node -> node.getDescription().getFeatureLevel())
                .reduce(KNOWN, Math::min);
    }

    /** Returns the managers among these nodes that have not reported support for a level. */
    public static List<Node> lackedBy(Collection<Node> nodes, int level) {
        return nodes.stream()
                .filter(node -> isManager(node) && node.getDescription().getFeatureLevel() < level)
                .toList();
    }

    private static boolean isManager(Node node) {
        return node.getRole() == NodeRole.NODE_ROLE_MANAGER;
    }
}
