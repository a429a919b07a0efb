package org.skep.rpc.leader;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.skep.rpc.leader.LeaderChannel.Target;
import org.skep.rpc.leader.LeaderRetryPolicy.Kind;
import org.skep.store.Consensus;

/**
 * One attempt of a {@link LeaderCall} on one manager. It is cancelled if that manager is unreachable and another
 * manager has become the leader.
 */
final class LeaderCallAttempt<Q, A> extends ClientCall.Listener<A> {

    /** Must exceed the slowest call: a request to all nodes takes up to 50 s. */
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    /**
     * The deadline for reads that any manager can serve. The deadline is short because this manager can fall back to
     * its own, possibly stale, state.
     */
    private static final Duration READ_ANYWHERE_DEADLINE = Duration.ofSeconds(2);

    /** Receives the attempt's events. */
    interface Owner<A> {
        void onAttemptHeaders(LeaderCallAttempt<?, A> from, Metadata headers);

        void onAttemptMessage(LeaderCallAttempt<?, A> from, A message);

        void onAttemptReady(LeaderCallAttempt<?, A> from);

        void onAttemptClosed(LeaderCallAttempt<?, A> from, Status status, Metadata trailers);
    }

    private final Optional<String> leader;
    private final ClientCall<Q, A> call;
    private final Owner<A> owner;
    private final SentTracer sent = new SentTracer();
    private final Consumer<Consensus.Status> leaderListener = this::cancelIfLeaderLost;
    private final LeaderTracker leaderTracker;
    private final long startNanos = System.nanoTime();
    private boolean cancelled;
    /** The status to report if this side cancelled the attempt because the leader changed. */
    private volatile Status cancelStatus;

    LeaderCallAttempt(
            LeaderTracker leaderTracker,
            Target target,
            MethodDescriptor<Q, A> method,
            CallOptions options,
            LeaderRetryPolicy policy,
            Owner<A> owner) {
        this.leaderTracker = leaderTracker;
        this.leader = target.leader();
        this.owner = owner;
        CallOptions attemptOptions = options.withStreamTracerFactory(sent);
        if (leader.isPresent() && policy.buffersResponse()) {
            Duration timeout = policy.kind() == Kind.READ_ANYWHERE ? READ_ANYWHERE_DEADLINE : DEADLINE;
            attemptOptions = attemptOptions.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        this.call = target.channel().newCall(method, attemptOptions);
    }

    /** Returns the target's node ID, or empty if the target is this manager. */
    Optional<String> leader() {
        return leader;
    }

    long ageNanos() {
        return System.nanoTime() - startNanos;
    }

    /** Returns whether any part of the call was sent. */
    boolean sent() {
        return sent.hasSent;
    }

    void start(Metadata headers) {
        Metadata copy = new Metadata();
        copy.merge(headers);
        synchronized (this) {
            if (cancelled) {
                return;
            }
            if (leader.isPresent()) {
                // A call can close before its start returns, and then removes the listener.
                leaderTracker.addListener(leaderListener);
            }
            call.start(this, copy);
        }
        if (leader.isPresent()) {
            // The leader may have changed before the listener was added.
            leaderTracker.status().ifPresent(leaderListener);
        }
    }

    void request(int messages) {
        call.request(messages);
    }

    void send(Q message) {
        call.sendMessage(message);
    }

    void halfClose() {
        call.halfClose();
    }

    boolean isReady() {
        return call.isReady();
    }

    synchronized boolean isCancelled() {
        return cancelled;
    }

    void cancel(String description, Throwable cause) {
        leaderTracker.removeListener(leaderListener);
        synchronized (this) {
            cancelled = true;
            call.cancel(description, cause);
        }
    }

    /**
     * Cancels the attempt if its target is no longer the leader and is unreachable. A former leader that is still
     * reachable reports the call's outcome itself.
     */
    private void cancelIfLeaderLost(Consensus.Status status) {
        String target = leader.orElseThrow();
        boolean replaced =
                status.leader().filter(current -> !current.equals(target)).isPresent();
        boolean reachable =
                status.members().stream().anyMatch(member -> member.nodeId().equals(target) && member.reachable());
        if (replaced && !reachable) {
            cancelStatus = Status.UNAVAILABLE.withDescription("node " + target + " is no longer the leader");
            cancel("the leader has changed", null);
        }
    }

    @Override
    public void onHeaders(Metadata headers) {
        owner.onAttemptHeaders(this, headers);
    }

    @Override
    public void onMessage(A message) {
        owner.onAttemptMessage(this, message);
    }

    @Override
    public void onReady() {
        owner.onAttemptReady(this);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        leaderTracker.removeListener(leaderListener);
        // Report a cancellation here and not in cancel(), because the executor could reorder two separate close events.
        Status reason = cancelStatus;
        owner.onAttemptClosed(
                this, status.getCode() == Status.Code.CANCELLED && reason != null ? reason : status, trailers);
    }

    private static final class SentTracer extends ClientStreamTracer.Factory {

        private volatile boolean hasSent;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    hasSent = true;
                }

                @Override
                public void outboundMessage(int number) {
                    hasSent = true;
                }
            };
        }
    }
}
