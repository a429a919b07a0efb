package org.skep.dispatcher.request;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.SkepException;
import org.skep.dispatcher.stream.CloseReason;
import org.skep.dispatcher.stream.MessageStream;
import org.skep.protocol.reach.ReachRequest;

/** The requests to a node in one session. Confined to the dispatcher loop unless noted. */
public final class RequestQueue {

    private Optional<MessageStream<ReachRequest>> stream = Optional.empty();
    private final Map<String, NodeRequest> unsent = new LinkedHashMap<>();
    private final Set<NodeRequest> active = ConcurrentHashMap.newKeySet();

    public void setStream(MessageStream<ReachRequest> value) {
        stream.ifPresent(old -> old.end(CloseReason.replaced()));
        stream = Optional.of(value);
    }

    public void removeStream(MessageStream<ReachRequest> value) {
        stream = stream.filter(present -> present != value);
    }

    public boolean hasStream() {
        return stream.isPresent();
    }

    public void add(NodeRequest request) {
        active.removeIf(NodeRequest::finished);
        active.add(request);
        unsent.put(request.request().getId(), request);
    }

    /** Sends requests while the stream is ready. */
    public void flush() {
        unsent.values().removeIf(NodeRequest::finished);
        while (!unsent.isEmpty() && stream.filter(MessageStream::isReady).isPresent()) {
            String oldestId = unsent.keySet().iterator().next();
            stream.get().send(unsent.remove(oldestId).request());
        }
    }

    public void end(CloseReason reason) {
        stream.ifPresent(present -> present.end(reason));
    }

    /**
     * Fails all requests because the session has ended. Thread-safe.
     *
     * @param nodeName the node's display name
     */
    public void failAll(String nodeName) {
        SkepException cause = NodeRequest.connectionLost(nodeName);
        active.forEach(request -> request.fail(cause));
        active.clear();
    }
}
