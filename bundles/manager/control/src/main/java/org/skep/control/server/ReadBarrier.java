package org.skep.control.server;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.store.Consensus;

/**
 * Blocks a read until this manager has confirmed that it is still the leader.
 *
 * @param timeout how long to wait for the confirmation
 */
record ReadBarrier(Duration timeout) {

    /** @throws SkepException {@code NO_LEADER} */
    void await(Consensus consensus) {
        try {
            consensus.barrier().toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SkepException refused ? refused : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw ManagerStore.notLeader();
        } catch (InterruptedException e) {
            throw ManagerStore.interrupted();
        }
    }
}
