package org.skep.protocol.session;

import java.util.concurrent.CompletionStage;

/**
 * A message sink with backpressure, for one direction of a stream. The sender must wait until a message is consumed
 * before it sends the next. The last call is {@link #end} or {@link #fail}, which may come at any time. No method
 * blocks.
 */
public interface MessageSink<T> {

    /**
     * Sends a message to this sink.
     *
     * @return completes when the next message may be sent; fails if the receiver is closed
     */
    CompletionStage<Void> take(T message);

    /** Ends the stream normally. */
    void end();

    /** Ends the stream with an error. */
    void fail(RuntimeException cause);
}
