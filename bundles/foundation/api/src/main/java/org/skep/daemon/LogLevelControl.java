package org.skep.daemon;

import org.skep.api.node.NodeConfig;

/** Changes the level of the daemon's log until the next start. The launcher registers this service. */
public interface LogLevelControl {

    /** Applies the level at once. */
    void set(NodeConfig.LogLevel level);
}
