package org.skep.agent.remote;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.HeartbeatRequest;
import org.skep.protocol.HeartbeatResponse;
import org.skep.protocol.Times;
import org.skep.protocol.pulse.PulseGrpc;
import org.skep.protocol.session.HeartbeatInterval;
import org.skep.protocol.session.SessionMetadata;

/**
 * Sends heartbeats to the manager during a session, at the interval that {@link HeartbeatInterval} derives from the manager's
 * heartbeat period. All heartbeats share one streaming call. Thread-safe.
 */
final class HeartbeatSender {

    private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);

    private static final Duration GOODBYE_TIMEOUT = Duration.ofSeconds(1);

    private final Channel channel;
    private final HeartbeatRequest request;
    private final ScheduledExecutorService scheduler;
    private final Consumer<Status> onFailure;

    private volatile ClientCallStreamObserver<HeartbeatRequest> streamingCall;

    // Written under this object's lock. The lock is never held during a gRPC call, because a callback may need the
    // session's lock.
    private volatile boolean stopped;
    private volatile Duration period = DEFAULT_PERIOD;
    private Future<?> nextHeartbeat;
    private Future<?> responseTimeout;

    /** @param onFailure called once if the manager does not respond, or responds with an error */
    HeartbeatSender(Channel channel, String sessionId, ScheduledExecutorService scheduler, Consumer<Status> onFailure) {
        this.channel = channel;
        this.request = HeartbeatRequest.newBuilder().setSessionId(sessionId).build();
        this.scheduler = scheduler;
        this.onFailure = onFailure;
    }

    synchronized void start() {
        resetResponseTimeout();
        nextHeartbeat = reschedule(nextHeartbeat, this::sendAndReschedule, Duration.ZERO);
    }

    /**
     * Restarts the timer that fails the session. The manager must respond within one heartbeat period after the next
     * heartbeat is due.
     */
    private void resetResponseTimeout() {
        Status timeoutStatus = Status.DEADLINE_EXCEEDED.withDescription("the manager does not answer");
        responseTimeout =
                reschedule(responseTimeout, () -> fail(timeoutStatus), period.plus(HeartbeatInterval.of(period)));
    }

    private Future<?> reschedule(Future<?> scheduled, Runnable action, Duration delay) {
        if (scheduled != null) {
            scheduled.cancel(false);
        }
        try {
            return scheduler.schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            stopped = true; // the dispatcher is closing
            return scheduled;
        }
    }

    /** Sends a heartbeat and schedules the next heartbeat. Runs only on the scheduler's thread. */
    private void sendAndReschedule() {
        synchronized (this) {
            if (stopped) {
                return;
            }
            nextHeartbeat = reschedule(nextHeartbeat, this::sendAndReschedule, HeartbeatInterval.of(period));
        }
        try {
            send();
        } catch (RuntimeException e) {
            // Without a connection, the gRPC call cannot be created, so no observer receives the error. Report the
            // error here, or the heartbeats would stop unnoticed.
            fail(Status.fromThrowable(e));
        }
        if (stopped) {
            cancelCall();
        }
    }

    private void send() {
        // Responses are handled on the transport thread, because handling them does not block.
        // Pulse.Beat is the streaming heartbeat call.
        if (streamingCall == null) {
            // Assign the field only after the call has started, because gRPC cannot cancel a call that has not started.
            streamingCall = (ClientCallStreamObserver<HeartbeatRequest>)
                    PulseGrpc.newStub(channel).withExecutor(Runnable::run).beat(new ResponseObserver());
        }
        streamingCall.onNext(request);
    }

    private void fail(Status cause) {
        if (stop()) {
            onFailure.accept(cause);
        }
    }

    /** @return false if the heartbeats were already stopped */
    boolean stop() {
        synchronized (this) {
            if (stopped) {
                return false;
            }
            stopped = true;
            Stream.of(nextHeartbeat, responseTimeout)
                    .filter(Objects::nonNull)
                    .forEach(scheduled -> scheduled.cancel(false));
        }
        cancelCall();
        return true;
    }

    private void cancelCall() {
        if (streamingCall != null) {
            streamingCall.cancel("no longer needed", null);
        }
    }

    /**
     * Sends a last heartbeat, whose header reports that the node is leaving the swarm or that the daemon is stopping.
     */
    void sayGoodbye(boolean leaving) {
        Metadata headers = new Metadata();
        headers.put(SessionMetadata.GOODBYE, leaving ? "leave" : "stop");
        DispatcherGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(GOODBYE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .heartbeat(request, new IgnoringObserver());
    }

    private final class ResponseObserver implements StreamObserver<HeartbeatResponse> {
        @Override
        public void onNext(HeartbeatResponse response) {
            Duration requestedPeriod = Times.duration(response.getPeriod());
            synchronized (HeartbeatSender.this) {
                if (!stopped) {
                    period =
                            requestedPeriod.isZero() || requestedPeriod.isNegative() ? DEFAULT_PERIOD : requestedPeriod;
                    resetResponseTimeout();
                    nextHeartbeat = reschedule(
                            nextHeartbeat, HeartbeatSender.this::sendAndReschedule, HeartbeatInterval.of(period));
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            synchronized (HeartbeatSender.this) {
                if (!stopped) {
                    // Report the failure on the scheduler's thread, because onFailure may block the transport thread.
                    nextHeartbeat = reschedule(nextHeartbeat, () -> fail(status), Duration.ZERO);
                }
            }
        }

        @Override
        public void onCompleted() {
            onError(Status.ABORTED
                    .withDescription("the manager ended the session")
                    .asRuntimeException());
        }
    }

    /** Ignores the response to {@link #sayGoodbye}, which arrives after the session has ended. */
    private static final class IgnoringObserver implements StreamObserver<HeartbeatResponse> {
        @Override
        public void onNext(HeartbeatResponse response) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
