package org.skep.api.swarm;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.osgi.annotation.versioning.ProviderType;
import org.skep.api.network.LanRange;

/** A node and its status. */
@ProviderType
public interface NodeInfo {

    String id();

    String hostname();

    String address();

    Map<String, String> labels();

    boolean manager();

    /** Whether the leader has declared the node down. A node whose state is unknown after an election is not down. */
    boolean down();

    boolean drained();

    /** Returns why the node cannot start tasks, such as an engine that does not respond; empty for a healthy node. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /**
     * Returns how full the fullest disk of the node's state directory and of its runtime is; empty if the node does not
     * report it.
     */
    OptionalInt diskUsedPercent();

    /** Returns the {@linkplain org.skep.api.network.HostNetworking#warnings warnings} that the node reported last. */
    List<String> networkWarnings();

    /** Returns the former owners of the node's old copies, such as {@code service db} or {@code volume data}. */
    default List<String> oldCopyOwners() {
        return List.of();
    }

    /** Returns the feature level of the node's version of Skep; 0 for dockerd. */
    default int featureLevel() {
        return 0;
    }

    /** Returns the {@linkplain org.skep.api.network.HostNetworking#lanRanges ranges} that the node reported last. */
    default Optional<List<LanRange>> lanRanges() {
        return Optional.empty();
    }
}
