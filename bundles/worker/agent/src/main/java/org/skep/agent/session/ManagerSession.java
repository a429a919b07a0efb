package org.skep.agent.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.DoubleSupplier;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.Dispatcher;
import org.skep.protocol.session.SessionListener;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a session with a manager, and reconnects with exponential backoff when the session is lost. Must be called
 * on the agent's event loop.
 */
public final class ManagerSession {

    private static final Logger LOG = LoggerFactory.getLogger(ManagerSession.class);
    static final Duration MIN_BACKOFF = Duration.ofMillis(100);
    static final Duration MAX_BACKOFF = Duration.ofSeconds(8);

    /** A session that lasts this long resets the backoff, and is reopened immediately when it is lost. */
    public static final Duration STABLE_AFTER = Duration.ofSeconds(2);

    /**
     * Once a session has lasted this long, the session's messages count as authoritative, that is, as coming from the
     * current leader. A former leader would have noticed the loss of leadership by then, and closed all sessions.
     */
    public static final Duration AUTHORITATIVE_AFTER = Duration.ofSeconds(15);

    private final Loop loop;
    private final ExecutorService blockingExecutor;
    private final String nodeId;
    private final DoubleSupplier random;
    private final Events events;

    private Optional<Dispatcher> dispatcher = Optional.empty();
    private Optional<NodeDescription> description = Optional.empty();
    private Optional<WorkerSession> session = Optional.empty();
    private Duration backoff = Duration.ZERO;
    private Loop.Timer retry = () -> {};
    private Loop.Timer stableTimer = () -> {};
    private Loop.Timer authoritativeTimer = () -> {};
    private boolean authoritative;
    private Optional<SessionMessage> lastMessage = Optional.empty();
    private boolean stable;
    private String lastFailure = "";

    /** Numbers the connection attempts, so that events from an earlier attempt can be dropped. */
    private long currentAttempt;

    private boolean opening;

    /** Events that arrived before {@link Dispatcher#open} returned. They are delivered after {@link Events#opened}. */
    private final List<Runnable> earlyEvents = new ArrayList<>();

    private boolean closed;

    /** Receives session events on the agent's event loop. */
    public interface Events {
        void opened(WorkerSession session);

        /** @param authoritative whether the session has lasted for {@link #AUTHORITATIVE_AFTER} */
        void sessionMessage(SessionMessage message, boolean authoritative);

        void assignments(AssignmentsMessage message);

        void subscription(SubscriptionMessage message);

        void nodeRequest(ReachRequest request);

        void lost();
    }

    public ManagerSession(
            Loop loop, ExecutorService blockingExecutor, String nodeId, DoubleSupplier random, Events events) {
        this.loop = loop;
        this.blockingExecutor = blockingExecutor;
        this.nodeId = nodeId;
        this.random = random;
        this.events = events;
    }

    /**
     * Sets the dispatcher for new sessions, and reconnects if the dispatcher changed. An empty value means that no
     * dispatcher is available.
     */
    public void setDispatcher(Optional<Dispatcher> value) {
        if (dispatcher.equals(value)) {
            return;
        }
        dispatcher = value;
        reopen();
    }

    public void unsetDispatcher(Dispatcher value) {
        if (dispatcher.filter(present -> present == value).isPresent()) {
            setDispatcher(Optional.empty());
        }
    }

    /** Sets the node description. The first session is not opened until a description is set. */
    public void describe(NodeDescription value) {
        if (description.filter(value::equals).isPresent()) {
            return;
        }
        description = Optional.of(value);
        session.ifPresent(open -> open.describe(value));
        open();
    }

    /** Closes the current session as failed. The next session opens after the backoff. */
    public void abandon(String reason) {
        if (session.isPresent()) {
            lost(currentAttempt, reason);
        }
    }

    /** @param leaving true if the node is leaving its swarm, false if the daemon is only stopping */
    public void close(boolean leaving) {
        closed = true;
        session.ifPresent(open -> open.sayGoodbye(leaving));
        discardSession();
    }

    private void open() {
        if (closed || opening || session.isPresent() || dispatcher.isEmpty() || description.isEmpty()) {
            return;
        }
        retry.cancel();
        opening = true;
        long attemptNumber = ++currentAttempt;
        Dispatcher target = dispatcher.get();
        NodeDescription sentDescription = description.get();
        // Run off the event loop, because the manager may respond slowly.
        blockingExecutor.execute(() -> {
            try {
                WorkerSession opened = target.open(nodeId, sentDescription, new Listener(attemptNumber));
                loop.execute(() -> opened(attemptNumber, sentDescription, opened));
            } catch (RuntimeException e) {
                loop.execute(() -> lost(attemptNumber, e.getMessage() == null ? e.toString() : e.getMessage()));
            }
        });
    }

    private void opened(long attemptNumber, NodeDescription sentDescription, WorkerSession opened) {
        if (attemptNumber != currentAttempt || closed) {
            opened.close();
            return;
        }
        opening = false;
        session = Optional.of(opened);
        lastFailure = "";
        LOG.info("Session established with {}", opened);
        description.filter(latest -> !latest.equals(sentDescription)).ifPresent(opened::describe);
        stableTimer = loop.after(STABLE_AFTER, () -> {
            stable = true;
            backoff = Duration.ZERO;
        });
        // Deliver the last message again as authoritative, because the manager may send no further message.
        authoritativeTimer = loop.after(AUTHORITATIVE_AFTER, () -> {
            authoritative = true;
            lastMessage.ifPresent(message -> events.sessionMessage(message, /* authoritative= */ true));
        });
        events.opened(opened);
        List<Runnable> waiting = List.copyOf(earlyEvents);
        earlyEvents.clear();
        waiting.forEach(Runnable::run);
    }

    private void lost(long attemptNumber, String reason) {
        if (attemptNumber != currentAttempt || closed) {
            return;
        }
        if (session.isPresent()) {
            LOG.info("The session with the manager ended: {}", reason);
        } else if (!reason.equals(lastFailure)) {
            // Log each reason only once, because a node may be disconnected for days.
            LOG.info("Cannot open a session with a manager: {}", reason);
        }
        lastFailure = reason;
        boolean reconnectNow = stable;
        discardSession();
        if (reconnectNow) {
            open();
            return;
        }
        backoff = nextBackoff(backoff);
        retry = loop.after(Duration.ofNanos((long) (backoff.toNanos() * random.getAsDouble())), this::open);
    }

    private void renewed(long attemptNumber, String reason) {
        if (attemptNumber != currentAttempt || closed) {
            return;
        }
        LOG.info("Reopening the session with the manager: {}", reason);
        reopen();
    }

    private void reopen() {
        discardSession();
        backoff = Duration.ZERO;
        open();
    }

    private static Duration nextBackoff(Duration previous) {
        Duration nextBackoff = MIN_BACKOFF.plus(previous.multipliedBy(2));
        return nextBackoff.compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : nextBackoff;
    }

    private void discardSession() {
        retry.cancel();
        stableTimer.cancel();
        authoritativeTimer.cancel();
        stable = false;
        authoritative = false;
        lastMessage = Optional.empty();
        currentAttempt++;
        opening = false;
        earlyEvents.clear();
        if (session.isPresent()) {
            WorkerSession old = session.get();
            session = Optional.empty();
            old.close();
            events.lost();
        }
    }

    /** Passes events to the loop in order, and drops the events of earlier sessions. */
    private final class Listener implements SessionListener {
        private final long attemptNumber;

        Listener(long attemptNumber) {
            this.attemptNumber = attemptNumber;
        }

        @Override
        public void session(SessionMessage message) {
            onLoop(() -> {
                lastMessage = Optional.of(message);
                events.sessionMessage(message, authoritative);
            });
        }

        @Override
        public void assignments(AssignmentsMessage message) {
            onLoop(() -> events.assignments(message));
        }

        @Override
        public void subscription(SubscriptionMessage message) {
            onLoop(() -> events.subscription(message));
        }

        /** Receives a node request, such as exec. */
        @Override
        public void reach(ReachRequest request) {
            onLoop(() -> events.nodeRequest(request));
        }

        @Override
        public void closed(String reason) {
            loop.execute(() -> lost(attemptNumber, reason));
        }

        @Override
        public void renewed(String reason) {
            loop.execute(() -> ManagerSession.this.renewed(attemptNumber, reason));
        }

        private void onLoop(Runnable action) {
            loop.execute(() -> {
                if (attemptNumber != currentAttempt || closed) {
                    return;
                }
                if (opening) {
                    earlyEvents.add(action);
                } else {
                    action.run();
                }
            });
        }
    }
}
