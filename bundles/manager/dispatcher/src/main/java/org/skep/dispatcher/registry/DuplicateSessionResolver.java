package org.skep.dispatcher.registry;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.dispatcher.liveness.SilenceTimer;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.stream.MessageStream;
import org.skep.protocol.SessionMessage;

/**
 * Holds a new session while a different daemon has a session with the same node ID. If the current session keeps
 * sending heartbeats, the new daemon is a duplicate. Otherwise the new session replaces the current session. Confined
 * to the dispatcher loop.
 */
final class DuplicateSessionResolver {

    private final Map<NodeSession, Instant> waiting = new HashMap<>();

    /** The outcome for a waiting session. {@code OBSOLETE} means that the session is closed or no longer waiting. */
    enum Resolution {
        OBSOLETE,
        DUPLICATE,
        REPLACEMENT
    }

    void add(NodeSession session, Instant now) {
        waiting.put(session, now);
    }

    void remove(NodeSession session) {
        waiting.remove(session);
    }

    void remove(MessageStream<SessionMessage> stream) {
        waiting.keySet().removeIf(session -> session.usesSessionStream(stream));
    }

    /** @param current the node's current session */
    Resolution resolve(NodeSession session, Optional<NodeSession> current) {
        Instant arrivedAt = waiting.remove(session);
        if (arrivedAt == null || !session.isOpen()) {
            return Resolution.OBSOLETE;
        }
        // The previous daemon may have stopped with heartbeats still in transit. Count only heartbeats that arrive
        // more than one interval after the new session.
        Instant threshold = arrivedAt.plus(SilenceTimer.INTERVAL);
        boolean currentIsAlive = current.filter(
                        other -> other.peer().local() || other.lastContact().isAfter(threshold))
                .isPresent();
        return currentIsAlive ? Resolution.DUPLICATE : Resolution.REPLACEMENT;
    }

    /** Removes and returns the waiting sessions of a node whose current session has ended. */
    List<NodeSession> releaseForNode(String nodeId) {
        List<NodeSession> released = waiting.keySet().stream()
                .filter(session -> session.nodeId().equals(nodeId))
                .toList();
        released.forEach(waiting::remove);
        return released;
    }

    /** Removes and returns all waiting sessions, which must then register again. */
    List<NodeSession> releaseAll() {
        List<NodeSession> all = List.copyOf(waiting.keySet());
        waiting.clear();
        return all;
    }
}
