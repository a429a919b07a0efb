package org.skep.plugin.host;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.LeaderCalls;
import org.skep.control.server.FeatureLevelCheck;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;

/** Sends writes to the leader, and reads this manager's copy of the state once that copy has caught up. */
public record RemoteLeaderAccess(ManagerStore store, LeaderCalls calls) implements LeaderAccess {

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    /** An entry without changes advances the index but notifies no watch. */
    private static final long POLL_MILLIS = 50;

    @Override
    public View view() throws InterruptedException {
        // An older leader does not have the call.
        new FeatureLevelCheck(localView()).requireExtensions();
        return awaitIndex(calls.stateIndex())
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NO_LEADER,
                        "this manager has not caught up with the leader",
                        "try again in a moment, or use another manager"));
    }

    @Override
    public View localView() {
        calls.requireManager();
        return store.localView();
    }

    @Override
    public void commit(PluginTransaction transaction) throws InterruptedException {
        // A timeout is not an error, because the transaction is committed.
        awaitIndex(calls.commit(transaction));
    }

    private Optional<View> awaitIndex(long index) throws InterruptedException {
        Optional<Store> found = store.findStore();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Store local = found.get();
        long deadline = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        Semaphore applied = new Semaphore(0);
        Store.Watch watch = local.watch(EnumSet.allOf(Kind.class), changes -> applied.release());
        try {
            while (local.view().index() < index) {
                if (System.nanoTime() - deadline > 0) {
                    return Optional.empty();
                }
                if (applied.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    applied.drainPermits();
                }
            }
            return Optional.of(local.view());
        } finally {
            watch.close();
        }
    }
}
