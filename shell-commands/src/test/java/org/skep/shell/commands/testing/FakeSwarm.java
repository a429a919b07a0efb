package org.skep.shell.commands.testing;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.backup.file.Backup;
import org.skep.control.SwarmLifecycle;
import org.skep.control.testing.Fakes;
import org.skep.daemon.Endpoint;

/** A fake swarm membership. By default, the node is the first manager. */
public final class FakeSwarm implements SwarmLifecycle {

    public Creation creation;
    public Admission admission;
    public Addresses recovered;
    public Backup restored;
    public String unlockedWith;
    public boolean pending;
    public String warning = "";
    /** Whether the user interrupts the wait for a join. */
    public boolean interrupted;

    private State state = State.ACTIVE;
    public Optional<Path> keptImages = Optional.empty();
    private boolean manager = true;

    public FakeSwarm inactive() {
        state = State.INACTIVE;
        return this;
    }

    public FakeSwarm locked() {
        state = State.LOCKED;
        return this;
    }

    public FakeSwarm pending() {
        state = State.PENDING;
        return this;
    }

    /** Puts the node in the error state. */
    public FakeSwarm damaged() {
        state = State.ERROR;
        return this;
    }

    public FakeSwarm worker() {
        manager = false;
        return this;
    }

    @Override
    public String init(Creation request) {
        creation = request;
        state = State.ACTIVE;
        return Fakes.NODE;
    }

    @Override
    public Joined join(Admission request) throws InterruptedException {
        admission = request;
        if (interrupted) {
            throw new InterruptedException();
        }
        return new Joined(Fakes.NODE, manager, pending);
    }

    @Override
    public String forceNewCluster(Addresses addresses, boolean replace) {
        recovered = addresses;
        return Fakes.NODE;
    }

    @Override
    public String restore(Backup backup, Addresses addresses) {
        restored = backup;
        state = State.ACTIVE;
        return Fakes.NODE;
    }

    @Override
    public void unlock(String key) {
        unlockedWith = key;
        state = State.ACTIVE;
    }

    @Override
    public Optional<Path> leave(boolean force) {
        if (!force) {
            throw SkepException.state("FORCE_REQUIRED", "this node is a manager", "use --force");
        }
        state = State.INACTIVE;
        return keptImages;
    }

    @Override
    public Status membership() {
        return status();
    }

    @Override
    public Status status() {
        boolean known = state != State.INACTIVE;
        return new Status(
                state,
                known ? Fakes.NODE : "",
                known ? "cluster1" : "",
                known && manager,
                known && manager,
                state == State.ERROR ? "cannot use keys: gone" : "",
                state == State.ERROR ? "restore it" : "",
                warning,
                known ? Optional.of(new Endpoint("10.0.0.1", 2377)) : Optional.empty(),
                known ? List.of(new Endpoint("10.0.0.2", 2377), new Endpoint("10.0.0.1", 2377)) : List.of(),
                "host1",
                "process",
                "");
    }
}
