package org.skep.control.client;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.backup.file.Backup;
import org.skep.control.SwarmLifecycle;

/** A node whose keys are locked. */
final class LockedSwarm implements SwarmLifecycle {

    @Override
    public Status status() {
        return membership();
    }

    @Override
    public Status membership() {
        return new Status(
                State.LOCKED, "n", "c", false, false, "", "", "", Optional.empty(), List.of(), "host", "process", "1");
    }

    @Override
    public String init(Creation creation) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public Joined join(Admission admission) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public String forceNewCluster(Addresses addresses, boolean replace) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public String restore(Backup backup, Addresses addresses) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public void unlock(String key) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public Optional<Path> leave(boolean force) {
        throw new AssertionError("unexpected call");
    }
}
