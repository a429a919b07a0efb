package org.skep.protocol;

import java.util.Collection;
import java.util.List;

/**
 * Which kinds of objects and formats a version of Skep knows, as one number. Managers of neighbouring versions work together
 * during an upgrade, and what only the newer ones know is not used before all of them do.
 *
 * <p>What comes next: {@link #KNOWN} rises by one with a release, and so does {@code lib/feature-level} of the distribution.
 * Fields that managers of the release before would not heed are declared {@code since} the new level (see {@code
 * feature.proto}).
 */
public final class FeatureLevel {

    /** What this version knows. The first release says nothing of levels, which is 0. */
    public static final int KNOWN = 2;

    /** The first level with users of the swarm, and at which the leader authorizes calls. */
    public static final int ACCESS_CONTROL = 2;

    private FeatureLevel() {}

    /** What all managers among these nodes know; {@link #KNOWN} if that is more, or there is none. */
    public static int common(Collection<Node> nodes) {
        return nodes.stream()
                .filter(FeatureLevel::manages)
                .mapToInt(node -> node.getDescription().getFeatureLevel())
                .reduce(KNOWN, Math::min);
    }

    /** The managers among these nodes that do not know a level, or have not said yet that they do. */
    public static List<Node> lackedBy(Collection<Node> nodes, int level) {
        return nodes.stream()
                .filter(node -> manages(node) && node.getDescription().getFeatureLevel() < level)
                .toList();
    }

    private static boolean manages(Node node) {
        return node.getRole() == NodeRole.NODE_ROLE_MANAGER;
    }
}
