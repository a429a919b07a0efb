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

    /** The level of this version. The first release reports no level, which counts as 0. */
    public static final int KNOWN = 5;

    /** The first level that has swarm users, and at which the leader authorizes calls. */
    public static final int ACCESS_CONTROL = 2;

    /** The first level at which nodes report and move the data of volumes. */
    public static final int VOLUME_DATA = 2;

    /** The first level that has resources of plug-ins and on-demand jobs. */
    public static final int EXTENSIONS = 2;

    /** The first level at which a service keeps its previous revision until pre-start steps have completed. */
    public static final int UPDATE_HOLDS = 3;

    /** The first level at which nodes keep markers beside the data of volumes, and tag snapshots with their series. */
    public static final int VOLUME_MARKERS = 3;

    /** The first level at which the leader stores whether a worker's host responds to probes. */
    public static final int STORED_PROBES = 3;

    /** The first level at which nodes respond to the queries of plug-ins. */
    public static final int NODE_QUERIES = 3;

    /** The first level at which nodes can encrypt an ingress network that is in use. */
    public static final int ENCRYPTED_INGRESS = 3;

    /** The first level at which nodes deliver secrets as environment variables. */
    public static final int SECRET_VARIABLES = 3;

    /** The first level that has canaries, checks of updates, and results of stack releases. */
    public static final int RELEASES = 3;

    /** The first level that has users who are limited to stacks. */
    public static final int LIMITED_USERS = 3;

    /** The first level that has backups of the whole swarm, and restore tests. */
    public static final int SWARM_BACKUPS = 3;

    /** The first level that stores what was serving before a release, and the users of work that runs later. */
    public static final int SAFETY_RULES = 4;

    /** Updates of plug-ins with a trial and a rollback, and the locations of volumes whose drivers declare local data. */
    public static final int SAFE_PLUGINS = 4;

    /** The first level at which nodes store the volumes of an image in the source above those volumes. */
    public static final int NESTED_VOLUMES = 5;

    /** The first level at which nodes delete archived logs on request. */
    public static final int LOG_DELETION = 5;

    /** The first level at which nodes stop disabled plug-ins. */
    public static final int DISABLED_PLUGINS = 5;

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
