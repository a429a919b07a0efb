package org.skep.dispatcher.stream;

import java.util.function.Consumer;

/** A message stream to a listener in this JVM. It is always ready. */
public final class LocalMessageStream<T> implements MessageStream<T> {

    private final Consumer<T> listener;
    private final Consumer<CloseReason> end;

    public LocalMessageStream(Consumer<T> listener, Consumer<CloseReason> end) {
        this.listener = listener;
        this.end = end;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(T message) {
        listener.accept(message);
    }

    @Override
    public void end(CloseReason reason) {
        end.accept(reason);
    }
}
