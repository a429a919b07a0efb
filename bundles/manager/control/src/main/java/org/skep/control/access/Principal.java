package org.skep.control.access;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;

/**
 * An authenticated user. An entry point, such as the shell or the Docker API, binds the principal to the thread that
 * serves the user. Each client that {@link org.skep.control.Control} returns acts for the principal that was bound when
 * the client was obtained. Without a principal, a client acts for the daemon.
 *
 * @param role evaluated for each check, because an admin may change the role during a session
 */
public record Principal(String user, Supplier<Role> role) {

    // Child threads must not inherit the principal, because thread pools and loops that a command starts outlive the
    // command.
    private static final ThreadLocal<Principal> CURRENT = new ThreadLocal<>();

    /** Work on behalf of a principal. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    public static Optional<Principal> current() {
        return Optional.ofNullable(CURRENT.get());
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
