package org.skep.rpc;

import io.grpc.Channel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.SkepException;

/**
 * Creates channels to the current leader. A call waits while there is no leader, and is retried on the next leader if
 * its method allows that: see {@code leader.proto}. On failure, {@code NO_LEADER} means that the call was not executed,
 * {@code OUTCOME_UNKNOWN} that the call may have been executed, and {@code LEADER_LOST} that a running stream has
 * ended. The service is always present. Thread-safe.
 */
public interface LeaderChannels {

    /**
     * @param local the in-process channel, used while this manager is the leader; empty if calls are only forwarded
     * @param precondition returns an error if this node must not call the leader
     * @param timeout how long a call waits for a leader
     */
    Channel leader(Optional<Channel> local, Supplier<Optional<SkepException>> precondition, Duration timeout);
}
