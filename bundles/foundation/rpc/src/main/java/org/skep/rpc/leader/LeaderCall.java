package org.skep.rpc.leader;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.skep.api.SkepException;
import org.skep.protocol.control.Reference;
import org.skep.rpc.RemoteErrors;
import org.skep.rpc.leader.LeaderChannel.Target;
import org.skep.rpc.leader.LeaderRetryPolicy.Kind;
import org.skep.rpc.transport.RpcHeaders;

/**
 * A call to the leader that is retried across leader changes. Requests are buffered while they may have to be resent.
 * For a streaming call, only the first message is buffered.
 */
final class LeaderCall<Q, A> extends ClientCall<Q, A> implements LeaderCallAttempt.Owner<A> {

    private final LeaderChannel channel;
    private final LeaderTracker leaderTracker;
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final long timeout;
    private long deadlineNanos;
    private final Context context = Context.current();
    /** The executor for callbacks. For a blocking call, gRPC supplies an executor that the caller's thread drains. */
    private final Executor executor;

    /** Serializes all changes to the fields below. */
    private final SynchronizationContext syncContext = new SynchronizationContext((thread, error) -> abort(error));

    private LeaderRetryPolicy policy;
    private Listener<A> listener;
    private Metadata headers;
    private final List<Q> bufferedRequests = new ArrayList<>();
    private boolean halfClosed;

    /** Whether the call can still be resent: all requests are buffered, and the caller has received no headers. */
    private boolean replayable = true;

    private volatile boolean started;
    private volatile LeaderCallAttempt<Q, A> attempt;
    private long seenLeaderChanges;
    /** The failure of an earlier attempt that the leader may have executed, or null if there was no such attempt. */
    private SkepException uncertainFailure;

    private final Deque<A> responses = new ArrayDeque<>();
    private int requestedResponses;

    /** Set when the result is final. Closes the listener after the remaining responses are delivered. */
    private Runnable closeAction;

    private boolean closed;

    /** @param timeout how long to wait for a leader */
    LeaderCall(
            LeaderChannel channel,
            LeaderTracker leaderTracker,
            MethodDescriptor<Q, A> method,
            CallOptions options,
            LeaderRetryPolicy policy,
            Duration timeout) {
        this.channel = channel;
        this.leaderTracker = leaderTracker;
        this.method = method;
        this.options = options;
        this.policy = policy;
        this.timeout = timeout.toNanos();
        this.deadlineNanos = System.nanoTime() + this.timeout;
        this.executor = options.getExecutor() == null ? leaderTracker.rpcThreads() : options.getExecutor();
    }

    @Override
    public void start(Listener<A> responseListener, Metadata requestHeaders) {
        syncContext.execute(() -> {
            listener = responseListener;
            headers = requestHeaders;
            startIfReady(!method.getType().clientSendsOneMessage());
        });
    }

    @Override
    public void request(int messages) {
        syncContext.execute(() -> {
            requestedResponses += messages;
            if (attempt != null && !policy.buffersResponse()) {
                attempt.request(messages);
            }
            deliver();
        });
    }

    @Override
    public void sendMessage(Q message) {
        syncContext.execute(() -> {
            if (attempt != null) {
                replayable &= bufferedRequests.isEmpty();
                attempt.send(message);
            }
            if (replayable) {
                bufferedRequests.add(message);
            } else {
                bufferedRequests.clear();
            }
        });
    }

    @Override
    public void halfClose() {
        syncContext.execute(() -> {
            halfClosed = true;
            if (attempt != null) {
                attempt.halfClose();
            }
            startIfReady(true);
        });
    }

    @Override
    public boolean isReady() {
        LeaderCallAttempt<Q, A> current = attempt;
        return current == null ? !started : current.isReady();
    }

    @Override
    public void cancel(String message, Throwable cause) {
        // Bypass the executor: after cancelling, a blocking caller no longer drains the executor's queue.
        syncContext.execute(() -> {
            if (attempt != null) {
                attempt.cancel(message, cause);
            }
            responses.clear();
            closeAction = null;
            finish(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
        });
    }

    private void runLater(Runnable step) {
        executor.execute(() -> syncContext.execute(step));
    }

    /**
     * Starts the first attempt, unless it has already started.
     *
     * @param canStart true at once for a call that streams requests, and only after the half-close for a call with a
     *     single request
     */
    private void startIfReady(boolean canStart) {
        if (canStart && !started) {
            started = true;
            policy = bufferedRequests.isEmpty() ? policy : policy.forRequest(bufferedRequests.get(0));
            policy.createRequest().ifPresent(createRequest -> headers.put(RpcHeaders.PROPOSED_ID, createRequest.id()));
            nextAttempt();
        }
    }

    private void nextAttempt() {
        if (closeAction != null) {
            return;
        }
        if (context.isCancelled()) {
            finish(Status.CANCELLED.withCause(context.cancellationCause()), new Metadata());
            return;
        }
        seenLeaderChanges = leaderTracker.changeCount();
        try {
            Optional<Target> leader = channel.leader();
            if (leader.isPresent()) {
                startAttempt(leader.get());
            } else if (policy.kind() == Kind.READ_ANYWHERE) {
                startAttempt(channel.self());
            } else {
                retry(() -> fail(LeaderErrors.noLeader()));
            }
        } catch (SkepException e) {
            fail(e);
        }
    }

    private void startAttempt(Target target) {
        context.run(() -> attempt = new LeaderCallAttempt<>(leaderTracker, target, method, options, policy, this));
        LeaderCallAttempt<Q, A> created = attempt;
        if (policy.buffersResponse()) {
            // Send outside the synchronization context, because an in-process call may be served on this thread.
            List<Q> requests = List.copyOf(bufferedRequests);
            executor.execute(() -> sendAll(created, requests));
        } else {
            replay(created, bufferedRequests, requestedResponses, halfClosed);
        }
    }

    private void sendAll(LeaderCallAttempt<Q, A> target, List<Q> requests) {
        try {
            replay(target, requests, Integer.MAX_VALUE, true);
        } catch (RuntimeException e) {
            // An attempt that was cancelled in the meantime rejects further messages.
            if (!target.isCancelled()) {
                syncContext.execute(() -> abort(e));
            }
        }
    }

    private void replay(LeaderCallAttempt<Q, A> target, List<Q> messages, int responseCount, boolean sendHalfClose) {
        target.start(headers);
        if (responseCount > 0) {
            target.request(responseCount);
        }
        messages.forEach(target::send);
        if (sendHalfClose) {
            target.halfClose();
        }
    }

    /**
     * Waits for a leader change or the poll interval, and then starts the next attempt.
     *
     * @param onTimeout runs instead if the wait for a leader has timed out
     */
    private void retry(Runnable onTimeout) {
        attempt = null;
        responses.clear();
        if (!leaderTracker.scheduleRetry(seenLeaderChanges, deadlineNanos, () -> runLater(this::nextAttempt))) {
            onTimeout.run();
        }
    }

    @Override
    public void onAttemptHeaders(LeaderCallAttempt<?, A> from, Metadata received) {
        syncContext.execute(() -> {
            if (from == attempt && !policy.buffersResponse()) {
                replayable = false;
                listener.onHeaders(received);
            }
        });
    }

    @Override
    public void onAttemptMessage(LeaderCallAttempt<?, A> from, A message) {
        syncContext.execute(() -> {
            if (from == attempt) {
                responses.add(message);
                deliver();
            }
        });
    }

    @Override
    public void onAttemptReady(LeaderCallAttempt<?, A> from) {
        syncContext.execute(() -> {
            if (from == attempt && !policy.buffersResponse()) {
                listener.onReady();
            }
        });
    }

    @Override
    public void onAttemptClosed(LeaderCallAttempt<?, A> from, Status status, Metadata trailers) {
        runLater(() -> {
            if (from == attempt && closeAction == null) {
                handleClose(from, status, trailers);
            }
        });
    }

    private void handleClose(LeaderCallAttempt<?, A> finished, Status status, Metadata trailers) {
        CallOutcome outcome = policy.classify(status, trailers, finished.sent());
        if (policy.kind() == Kind.READ_ANYWHERE
                && !status.isOk()
                && finished.leader().isPresent()) {
            // The leader failed a read that any manager can serve, so fall back to this manager's own state.
            startAttempt(channel.self());
        } else if (outcome == CallOutcome.RESPONDED || policy.kind() == Kind.READ_ANYWHERE) {
            leaderTracker.resetFailFast();
            if (status.isOk() || uncertainFailure == null) {
                finish(status, trailers);
            } else if (policy.isAlreadyRemoved(trailers)) {
                succeed(LeaderRetryPolicy.emptyResponse(method));
            } else {
                resolveUnknownOutcome();
            }
        } else {
            boolean disconnected = outcome == CallOutcome.UNKNOWN && status.getCode() == Status.Code.UNAVAILABLE;
            if ((!policy.buffersResponse() || disconnected) && finished.ageNanos() > timeout) {
                // The attempt ran for a long time, so restart the timeout for finding a leader.
                deadlineNanos = System.nanoTime() + timeout;
            }
            handleNoResponse(outcome, finished.leader(), status, trailers);
        }
    }

    /** Handles an attempt that no leader responded to. */
    private void handleNoResponse(CallOutcome outcome, Optional<String> leader, Status status, Metadata trailers) {
        SkepException failure = LeaderErrors.of(status, trailers);
        if (policy.kind() == Kind.WRITE && outcome == CallOutcome.UNKNOWN) {
            uncertainFailure = failure;
        }
        Runnable onTimeout = policy.kind() == Kind.FORWARDED
                ? () -> finish(status, trailers)
                : () -> fail(LeaderErrors.unreachable(leader, failure));
        if (replayable && (outcome == CallOutcome.NOT_EXECUTED || policy.isIdempotent())) {
            retry(onTimeout);
        } else if (policy.kind() == Kind.FORWARDED) {
            finish(status, trailers);
        } else {
            fail(LeaderErrors.leaderLost(failure));
        }
    }

    private void fail(SkepException error) {
        if (uncertainFailure == null) {
            finish(RemoteErrors.status(error), RemoteErrors.trailers(error));
        } else {
            resolveUnknownOutcome();
        }
    }

    /**
     * Handles a write that may have been executed. If the method declares a lookup method, reads the object to find out
     * whether the write was applied. Otherwise fails with {@code OUTCOME_UNKNOWN}.
     */
    private void resolveUnknownOutcome() {
        Q request = bufferedRequests.get(0);
        SkepException unknown = LeaderErrors.outcomeUnknown(policy.verificationCommand(request), uncertainFailure);
        uncertainFailure = null;
        attempt = null;
        if (!policy.hasLookupMethod()) {
            fail(unknown);
            return;
        }
        ClientCall<Reference, A> lookup =
                new SimpleForwardingClientCall<>(
                        channel.newCall(policy.lookupMethod(method), options, LeaderRetryPolicy.READ)) {
                    /* The headers name the caller, for whom the leader also authorizes the lookup. */
                    @Override
                    public void start(Listener<A> responses, Metadata lookupHeaders) {
                        lookupHeaders.merge(headers);
                        super.start(responses, lookupHeaders);
                    }
                };
        ClientCalls.asyncUnaryCall(lookup, policy.objectReference(request), new StreamObserver<>() {
            @Override
            public void onNext(A object) {
                runLater(() -> {
                    if (policy.isApplied(request, object)) {
                        succeed(object);
                    }
                });
            }

            @Override
            public void onError(Throwable failure) {
                onCompleted();
            }

            @Override
            public void onCompleted() {
                runLater(() -> fail(unknown));
            }
        });
    }

    private void succeed(A response) {
        // Discard any buffered response: the lost leader's response may have arrived without its trailers.
        responses.clear();
        responses.add(response);
        finish(Status.OK, new Metadata());
    }

    private void finish(Status status, Metadata trailers) {
        if (closeAction == null) {
            attempt = null;
            if (!status.isOk() && policy.buffersResponse()) {
                responses.clear();
            }
            closeAction = () -> listener.onClose(status, trailers);
            deliver();
        }
    }

    private void deliver() {
        while (requestedResponses > 0 && !responses.isEmpty() && (closeAction != null || !policy.buffersResponse())) {
            requestedResponses--;
            listener.onMessage(responses.poll());
        }
        if (closeAction != null && responses.isEmpty() && !closed) {
            closed = true;
            closeAction.run();
        }
    }

    private void abort(Throwable error) {
        if (attempt != null) {
            attempt.cancel("aborted", error);
        }
        if (!closed) {
            closed = true;
            closeAction = () -> {};
            listener.onClose(Status.CANCELLED.withDescription("aborted").withCause(error), new Metadata());
        }
    }
}
