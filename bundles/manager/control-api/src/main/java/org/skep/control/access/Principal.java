package org.skep.control.access;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;

/**
 * An authenticated user. An entry point, such as the shell or the Docker API, binds the principal to the thread that
 * serves the user. Each client that {@link org.skep.control.Control} returns acts for the principal that was bound when
 * the client was obtained. Without a principal, no client can be obtained.
 *
 * @param role evaluated for each check, because an admin may change the role during a session
 * @param keyIds the key of a swarm user's login, which the leader checks again; otherwise empty
 */
public record Principal(String user, Supplier<Role> role, List<String> keyIds) {

    /** The daemon itself, for work that no user has caused. The name is not a valid user name. */
    public static final Principal DAEMON = new Principal("(daemon)", () -> Role.ADMIN);

    // Child threads must not inherit the principal, because thread pools and loops that a command starts outlive the
    // command.
    private static final ThreadLocal<Principal> CURRENT = new ThreadLocal<>();

    public Principal(String user, Supplier<Role> role) {
        this(user, role, List.of());
    }

    /** Work on behalf of a principal. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    public static Optional<Principal> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Returns the error for a call without a principal. */
    public static SkepException missing() {
        return SkepException.state(
                ErrorCodes.FORBIDDEN,
                "the call is refused, because it is made neither for a user nor for the daemon",
                "this is a bug in Skep or in a plug-in");
    }

    /** Returns work for another thread that has the principal of the current thread. */
    public static <T, E extends Exception> Work<T, E> inherit(Work<T, E> work) {
        return current().<Work<T, E>>map(principal -> () -> principal.run(work)).orElse(work);
    }

    /** Binds this principal to the current thread during the work. */
    public <T, E extends Exception> T run(Work<T, E> work) throws E, InterruptedException {
        Principal previous = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.run();
        } finally {
            CURRENT.set(previous);
        }
    }

    /** Like {@link #run}, for work that does not block. */
    public <T> T get(Supplier<T> work) {
        Principal previous = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.get();
        } finally {
            CURRENT.set(previous);
        }
    }

    public boolean has(Permission permission) {
        return permission.isGrantedTo(role.get());
    }

    /**
     * Fails unless the user has the permission.
     *
     * @param action describes the denied action, as the subject of the error message
     * @throws SkepException {@code FORBIDDEN}
     */
    public void require(Permission permission, Supplier<String> action) {
        require(permission.role(), action);
    }

    /** Fails unless the user has at least the given role. Plug-in commands declare a role instead of a permission. */
    public void require(Role needed, Supplier<String> action) {
        Role actual = role.get();
        if (!actual.includes(needed)) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    action.get() + " needs the role " + roleName(needed),
                    user + " is " + roleName(actual));
        }
    }

    private static String roleName(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
