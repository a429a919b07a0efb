package org.skep.dashboard;

import java.util.function.BooleanSupplier;
import org.skep.api.util.Threads;
import org.skep.http.Exchange;

/** Runs the commands of a request on a separate thread, so that they can be interrupted. */
final class CommandThread {

    private static final long POLL_MILLIS = 100;

    /** Work that ends when its thread is interrupted. */
    interface Work {
        void run() throws InterruptedException;
    }

    private CommandThread() {}

    /** Waits until the work ends, and interrupts the work if the browser disconnects or the user loses permission. */
    static void run(String name, Exchange exchange, BooleanSupplier allowed, Work work) {
        Thread worker = Threads.start(name, () -> {
            try {
                work.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        try {
            while (worker.isAlive() && !exchange.abandoned() && allowed.getAsBoolean()) {
                worker.join(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            worker.interrupt();
        }
    }
}
