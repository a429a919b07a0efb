package org.skep.node.join;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.lifecycle.RoleConditions;
import org.skep.store.ManagerStartListener;

/** Starts a new manager, whose port another process can take after the port check. */
public record ManagerStarter(
        BundleContext context, RoleConditions conditions, ManagerServices services, Duration timeout) {

    /**
     * Starts the manager components, and waits until Raft listens. An interrupt or the timeout ends only the wait.
     *
     * @return the reason if Raft has failed, in which case the caller must stop the components
     */
    Optional<String> start() {
        CompletableFuture<String> failure = new CompletableFuture<>();
        ServiceRegistration<ManagerStartListener> listener =
                context.registerService(ManagerStartListener.class, failure::complete, null);
        try {
            conditions.activateManager();
            services.await(
                    () -> failure.isDone() || services.generation().isPresent(), System.nanoTime() + timeout.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            failure.complete("");
            listener.unregister();
        }
        return Optional.of(failure.join()).filter(line -> !line.isEmpty());
    }
}
