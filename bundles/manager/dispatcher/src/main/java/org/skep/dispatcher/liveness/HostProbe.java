package org.skep.dispatcher.liveness;

import java.util.concurrent.CompletionStage;
import org.skep.daemon.Endpoint;

/** Checks whether a host is reachable, even if its daemon is not running. */
public interface HostProbe {

    /** @return false if the probe timed out; true if the host responded or the result is unknown */
    CompletionStage<Boolean> mayBeReachable(Endpoint endpoint);
}
