package org.skep.network.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single thread that serves all of the proxy's sockets and runs submitted tasks. Handlers and tasks must not block.
 * The thread ends while the loop has no work.
 */
final class SelectorLoop implements Executor, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SelectorLoop.class);

    private static final int TICK_MILLIS = 1_000;

    /** Bounds the wait in {@link #call}, because a stopped loop never runs the task. */
    private static final int CALL_TIMEOUT_SECONDS = 5;

    private final Runnable tick;
    private final BooleanSupplier needsTick;
    private final Selector selector;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ExecutorService thread = Threads.pool("proxy", 1);
    private boolean running;
    private boolean closed;

    /** Handles a channel that is ready for I/O. */
    interface ReadyHandler {
        void onReady();
    }

    /** @param tick called about once a second, while a socket is open or {@code needsTick} is true */
    SelectorLoop(Runnable tick, BooleanSupplier needsTick) {
        this.tick = tick;
        this.needsTick = needsTick;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Call this on the loop's thread. */
    SelectionKey register(SelectableChannel channel, int interest, ReadyHandler handler) throws IOException {
        channel.configureBlocking(false);
        return channel.register(selector, interest, handler);
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (closed) {
            return;
        }
        tasks.add(task);
        selector.wakeup();
        if (!running) {
            running = true;
            thread.execute(this::run);
        }
    }

    /**
     * Runs a task, and waits until the task has finished and the ports of any channels that the task closed are
     * released.
     */
    void call(Runnable task) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        execute(() -> {
            try {
                task.run();
                selector.selectNow(this::dispatch);
            } catch (IOException e) {
                LOG.warn("Cannot poll the proxy's sockets: {}", e.toString());
            } finally {
                done.countDown();
            }
        });
        done.await(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws InterruptedException {
        synchronized (this) {
            if (!closed) {
                closed = true;
                selector.wakeup();
                // The loop's thread closes the sockets, so that an interrupted caller does not leave them open.
                thread.execute(this::closeChannels);
                thread.shutdown();
            }
        }
        thread.awaitTermination(Long.MAX_VALUE, TimeUnit.SECONDS);
    }

    private synchronized boolean keepRunning() {
        running = !closed && (!tasks.isEmpty() || !selector.keys().isEmpty() || needsTick.getAsBoolean());
        return running;
    }

    private void run() {
        long lastTick = System.nanoTime();
        while (keepRunning()) {
            try {
                selector.select(this::dispatch, TICK_MILLIS);
            } catch (IOException e) {
                LOG.warn("Cannot poll the proxy's sockets: {}", e.toString());
            }
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                runGuarded(task);
            }
            if (System.nanoTime() - lastTick >= TICK_MILLIS * 1_000_000L) {
                lastTick = System.nanoTime();
                runGuarded(tick);
            }
        }
    }

    private void dispatch(SelectionKey key) {
        runGuarded(((ReadyHandler) key.attachment())::onReady);
    }

    private static void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("Unexpected error in the proxy", e);
        }
    }

    private void closeChannels() {
        List<SelectionKey> keys = new ArrayList<>(selector.keys());
        try {
            for (SelectionKey key : keys) {
                key.channel().close();
            }
            selector.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the proxy's sockets", e);
        }
    }
}
