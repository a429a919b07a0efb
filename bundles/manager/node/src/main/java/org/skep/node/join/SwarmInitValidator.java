package org.skep.node.join;

import org.skep.api.SkepException;
import org.skep.control.ClusterLimits;
import org.skep.control.SwarmLifecycle;
import org.skep.protocol.ClusterDefaults;

/** Validates the options of {@code swarm init}. */
final class SwarmInitValidator {

    private static final int MIN_DATA_PATH_PORT = 1024;
    private static final int MAX_DATA_PATH_PORT = 49_151;

    private SwarmInitValidator() {}

    /** @throws SkepException {@code INVALID_ARGUMENT}, naming the invalid value */
    static void check(SwarmLifecycle.Creation initOptions) {
        int port = initOptions.dataPathPort();
        if (port != 0 && (port < MIN_DATA_PATH_PORT || port > MAX_DATA_PATH_PORT)) {
            throw invalid(
                    "invalid data path port " + port,
                    "use a port from " + MIN_DATA_PATH_PORT + " to " + MAX_DATA_PATH_PORT);
        }
        ClusterLimits.check(ClusterDefaults.fill(initOptions.spec()));
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
