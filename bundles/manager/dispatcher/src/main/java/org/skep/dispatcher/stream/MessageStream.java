package org.skep.dispatcher.stream;

/** A stream of messages to a node. Used on the dispatcher loop, and closed by the thread that stops the loop. */
public interface MessageStream<T> {

    /**
     * Returns whether the stream accepts a message now. While a slow node's stream is not ready, its changes are
     * merged. {@code NodeSession.flush} is called when the stream is ready again.
     */
    boolean isReady();

    void send(T message);

    /** Closes the stream. */
    void end(CloseReason reason);
}
