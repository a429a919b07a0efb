package org.skep.provisioning;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.control.access.Principal;

/** Runs an action on several hosts over SSH, a few hosts at a time. */
record ParallelRunner(SshConnector connector) {

    private static final int MAX_PARALLEL_HOSTS = 8;

    /** An action to run on one host. */
    @FunctionalInterface
    interface HostAction<T> {
        Outcome run(RemoteHost host, T item) throws InterruptedException;
    }

    /** Runs the action for every item, even if some fail. An interrupt closes all connections. */
    <T> Outcome runAll(List<T> items, Function<T, SshAddress> addressOf, HostAction<T> action)
            throws InterruptedException {
        List<RemoteHost> connectedHosts = new ArrayList<>();
        ExecutorService executor = Executors.newFixedThreadPool(Math.min(items.size(), MAX_PARALLEL_HOSTS));
        try {
            List<Future<Outcome>> futures = new ArrayList<>();
            for (T item : items) {
                // Log in sequentially, because each login may prompt the user.
                try {
                    RemoteHost host = connector.connect(addressOf.apply(item));
                    connectedHosts.add(host);
                    futures.add(executor.submit(Principal.inherit(() -> action.run(host, item))::run));
                } catch (SkepException e) {
                    futures.add(CompletableFuture.failedFuture(e));
                }
            }
            List<Supplier<Outcome>> results = new ArrayList<>();
            for (Future<Outcome> future : futures) {
                results.add(awaitResult(future));
            }
            return Outcome.each(results, Supplier::get);
        } finally {
            executor.shutdownNow();
            connectedHosts.forEach(RemoteHost::close);
        }
    }

    private static Supplier<Outcome> awaitResult(Future<Outcome> future) throws InterruptedException {
        try {
            Outcome outcome = future.get();
            return () -> outcome;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SkepException failure) {
                return () -> {
                    throw failure;
                };
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
