package org.skep.git;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import org.skep.git.SyncState.Log;

/** Lets a command wait for changes of the plug-in's state, and prints the deploy log as it grows. */
final class StateFollower implements AutoCloseable {

    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final Swarm swarm;
    private final Semaphore changes = new Semaphore(1);
    private final Watch watch;
    private Log printed = new Log("", 0, "");

    StateFollower(Swarm swarm) {
        this.swarm = swarm;
        watch = swarm.watch(Set.of(Topic.RESOURCES), view -> changes.release());
    }

    /** Returns the current state: at once for the first call, and then after a change or a second. */
    SwarmView next() throws InterruptedException {
        if (changes.tryAcquire(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            changes.drainPermits();
        }
        return swarm.view();
    }

    void skip(Log log) {
        printed = log;
    }

    /** Prints the part of the log that is new. */
    void print(Log log, PrintStream out) {
        long added = log.length() - (log.id().equals(printed.id()) ? printed.length() : 0);
        int available = log.tail().length();
        if (added > available) {
            out.println("(" + (added - available) + " characters omitted)");
        }
        out.print(log.tail().substring(available - (int) Math.max(0, Math.min(added, available))));
        out.flush();
        printed = log;
    }

    @Override
    public void close() {
        watch.close();
    }
}
