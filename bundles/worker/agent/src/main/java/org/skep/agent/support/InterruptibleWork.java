package org.skep.agent.support;

import java.util.function.Consumer;

/**
 * Work that can be cancelled at any time, even before it starts, and that always reports a result. In contrast, a
 * {@link java.util.concurrent.Future} that is cancelled before it starts never runs the code that reports the result.
 */
public final class InterruptibleWork<T> implements Runnable {

    /** The work to run. It must not throw any exception other than {@link InterruptedException}. */
    @FunctionalInterface
    public interface Work<T> {
        T run() throws InterruptedException;
    }

    private final Work<T> work;
    private final T cancelledResult;
    private final Consumer<T> onDone;
    private Thread thread;
    private boolean cancelled;

    /**
     * @param cancelledResult the result to report if the work is cancelled
     * @param onDone receives the result on the thread that did the work
     */
    public InterruptibleWork(Work<T> work, T cancelledResult, Consumer<T> onDone) {
        this.work = work;
        this.cancelledResult = cancelledResult;
        this.onDone = onDone;
    }

    public synchronized void cancel() {
        cancelled = true;
        if (thread != null) {
            thread.interrupt();
        }
    }

    @Override
    public void run() {
        onDone.accept(registerThreadUnlessCancelled() ? runWork() : cancelledResult);
    }

    private T runWork() {
        try {
            return work.run();
        } catch (InterruptedException e) {
            return cancelledResult;
        } finally {
            unregisterThread();
        }
    }

    private synchronized boolean registerThreadUnlessCancelled() {
        if (!cancelled) {
            thread = Thread.currentThread();
        }
        return !cancelled;
    }

    /**
     * Prevents further interrupts and clears the thread's interrupt flag, because the thread is reused for other work.
     */
    private synchronized void unregisterThread() {
        thread = null;
        Thread.interrupted();
    }
}
