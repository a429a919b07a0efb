package org.skep.control;

import org.skep.api.command.StackScope;
import org.skep.control.access.Principal;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;

/**
 * The Control API of the swarm. A manager that is not the leader forwards calls to the leader. On a worker, calls fail
 * with {@code NOT_A_MANAGER}; on a locked manager, with {@code LOCKED}. Reads include all acknowledged changes.
 *
 * <p>If there is no leader, a call waits for up to 10 seconds and then fails with {@code NO_LEADER}, without any
 * effect. If the leader is lost before responding, a change is retried only if the change cannot be applied twice.
 * Otherwise the call fails with {@code OUTCOME_UNKNOWN}. Thread-safe; an interrupt ends the wait.
 *
 * <p>Calls are authorized for the {@link org.skep.control.access.Principal} of the thread, and fail with
 * {@code FORBIDDEN} if the principal's role is too low, or if the thread has no principal.
 */
public interface Control {

    /** Returns the stub for the calls that have no method here. The stub acts for the current principal: do not keep it. */
    LeaderStub leader();

    /** Fails with {@code NOT_A_MANAGER} or {@code LOCKED} unless this node is an unlocked manager. */
    void requireManager();

    default Services services() {
        return new Services(leader());
    }

    default Stacks stacks() {
        return new Stacks(leader());
    }

    ServiceChanges changes();

    Tasks tasks();

    /** Returns this manager's own tasks, for summaries of the whole swarm. Does not contact other managers. */
    LocalTasks localTasks();

    Nodes nodes();

    default Networks networks() {
        return new Networks(leader());
    }

    default Volumes volumes() {
        return new Volumes(leader());
    }

    Contents<Config, ConfigSpec> configs();

    Contents<Secret, SecretSpec> secrets();

    SwarmPlugins plugins();

    Upgrades upgrades();

    Registries registries();

    Images images();

    Logs logs();

    /** Returns the operations on running tasks: exec, resource usage and process lists. */
    TaskAccess taskAccess();

    default Clusters clusters() {
        return new Clusters(leader());
    }

    Events events();

    Backups backups();

    /** Returns the host access checks. Unlike the other operations, these checks also work on workers. */
    HostAccessGuard hostAccess();

    /** Returns the stacks to which a user is limited, according to this node. Also works on workers. */
    StackScope scopeOf(String user);

    /** Returns the stacks of the thread's principal. */
    StackScope scope();

    /** Returns a client that acts for the given principal on threads that have no principal. */
    Control withDefault(Principal principal);

    /**
     * Returns a fingerprint of this manager's own copy of the state, without contacting other managers. Managers whose
     * copies agree have the same digest at the same Raft index.
     *
     * @throws org.skep.api.SkepException {@code NOT_A_MANAGER}
     */
    Copy copy();

    /**
     * A fingerprint of a manager's state.
     *
     * @param index the index of the last applied log entry
     * @param digest the digest of all objects, in hexadecimal
     */
    record Copy(long index, String digest) {}
}
