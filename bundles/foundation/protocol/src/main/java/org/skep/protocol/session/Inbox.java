package org.skep.protocol.session;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A blocking {@link MessageSink} that one thread reads with {@link #next}. A message counts as consumed
 * when the reader requests the next message, so a slow reader applies backpressure to the sender.
 */
public final class Inbox<T> implements MessageSink<T> {

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private T message;
    private CompletableFuture<Void> messageConsumed = CompletableFuture.completedFuture(null);
    private boolean ended;
    private RuntimeException failure;

    @Override
    public CompletionStage<Void> take(T next) {
        lock.lock();
        try {
            CompletableFuture<Void> consumed = new CompletableFuture<>();
            if (ended) {
                consumed.completeExceptionally(new IllegalStateException("the reader is closed"));
            } else {
                message = next;
                messageConsumed = consumed;
                changed.signalAll();
            }
            return consumed;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void end() {
        end(null);
    }

    @Override
    public void fail(RuntimeException cause) {
        end(cause);
    }

    private void end(RuntimeException cause) {
        lock.lock();
        try {
            if (!ended) {
                ended = true;
                failure = cause;
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for the next message. Returns empty at the end of the stream.
     *
     * @throws RuntimeException the stream's failure, after the last message
     */
    public Optional<T> next() throws InterruptedException {
        return next(Duration.ofNanos(Long.MAX_VALUE));
    }

    /** As {@link #next()}, but also returns empty after the timeout. */
    public Optional<T> next(Duration timeout) throws InterruptedException {
        markPreviousConsumed();
        return await(timeout.toNanos());
    }

    /** Marks the previous message as consumed, unless the next message has already arrived. */
    private void markPreviousConsumed() {
        CompletableFuture<Void> previous;
        lock.lock();
        try {
            if (message != null) {
                return;
            }
            previous = messageConsumed;
        } finally {
            lock.unlock();
        }
        previous.complete(null);
    }

    private Optional<T> await(long nanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long remaining = nanos;
            while (message == null && !ended && remaining > 0) {
                remaining = changed.awaitNanos(remaining);
            }
            Optional<T> next = Optional.ofNullable(message);
            message = null;
            if (next.isEmpty() && failure != null) {
                throw failure;
            }
            return next;
        } finally {
            lock.unlock();
        }
    }

    /** Stops reading. Pending and later messages fail. */
    public void close() {
        CompletableFuture<Void> last;
        lock.lock();
        try {
            ended = true;
            message = null;
            last = messageConsumed;
        } finally {
            lock.unlock();
        }
        last.completeExceptionally(new IllegalStateException("the reader is closed"));
    }
}
