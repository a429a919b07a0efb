package org.skep.rpc.leader;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.store.Consensus;

/** The channel that {@link org.skep.rpc.LeaderChannels} returns. */
final class LeaderChannel extends Channel {

    private final LeaderTracker leaderTracker;
    private final Optional<Channel> inProcessChannel;
    private final Supplier<Optional<SkepException>> precondition;
    private final Duration timeout;
    private final Map<String, LeaderRetryPolicy> policies = new ConcurrentHashMap<>();

    /**
     * The manager to call.
     *
     * @param leader its node ID; empty for this manager
     */
    record Target(Channel channel, Optional<String> leader) {}

    LeaderChannel(
            LeaderTracker leaderTracker,
            Optional<Channel> inProcessChannel,
            Supplier<Optional<SkepException>> precondition,
            Duration timeout) {
        this.leaderTracker = leaderTracker;
        this.inProcessChannel = inProcessChannel;
        this.precondition = precondition;
        this.timeout = timeout;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        LeaderRetryPolicy policy =
                policies.computeIfAbsent(method.getFullMethodName(), name -> LeaderRetryPolicy.of(method));
        return newCall(method, options, policy);
    }

    <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options, LeaderRetryPolicy policy) {
        return new LeaderCall<>(this, leaderTracker, method, options, policy, timeout);
    }

    @Override
    public String authority() {
        return "leader";
    }

    /**
     * Returns the leader, or empty while there is none.
     *
     * @throws SkepException if this node must not call the leader
     */
    Optional<Target> leader() {
        precondition.get().ifPresent(reason -> {
            throw reason;
        });
        return leaderTracker.status().filter(Consensus.Status::leads).isPresent()
                ? Optional.of(self(inProcessChannel.orElseThrow(LeaderErrors::notReady)))
                : remoteLeader();
    }

    /** Returns the leader if it is another manager. */
    Optional<Target> remoteLeader() {
        return leaderTracker
                .status()
                .filter(status -> !status.leads())
                .flatMap(Consensus.Status::leader)
                .flatMap(id -> leaderTracker.channelTo(id).map(remote -> new Target(remote, Optional.of(id))));
    }

    /** Returns this manager, whether or not it is the leader. */
    Target self() {
        return self(inProcessChannel.orElseThrow(LeaderErrors::noLeader));
    }

    private static Target self(Channel channel) {
        return new Target(channel, Optional.empty());
    }
}
