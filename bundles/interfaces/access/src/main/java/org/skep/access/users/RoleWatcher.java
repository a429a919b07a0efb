package org.skep.access.users;

import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.command.Role;

/**
 * Detects that the user of an open connection has lost access or has a lower role. A command or a request is authorized
 * only when it starts, but a terminal in a task or a stream of logs can stay open for days.
 */
public final class RoleWatcher {

    private static final long INTERVAL_SECONDS = 1;

    private final Supplier<Role> role;
    private final Runnable onLoss;
    private Role highest;
    private boolean lostAtLastCheck;

    private RoleWatcher(Supplier<Role> role, Runnable onLoss) {
        this.role = role;
        this.onLoss = onLoss;
        highest = currentRole().orElse(Role.VIEWER);
    }

    /**
     * Checks the role until the returned future is cancelled.
     *
     * @param role throws {@link SkepException} if the user has no access
     * @param onLoss ends the connection; called again at each further check
     */
    public static Future<?> start(Supplier<Role> role, ScheduledExecutorService timer, Runnable onLoss) {
        return timer.scheduleWithFixedDelay(
                new RoleWatcher(role, onLoss)::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void check() {
        Optional<Role> kept = currentRole().filter(current -> current.includes(highest));
        highest = kept.orElse(highest);
        // Wait for a second check, so that a command that ends its own access, such as "swarm leave", can finish.
        if (kept.isEmpty() && lostAtLastCheck) {
            onLoss.run();
        }
        lostAtLastCheck = kept.isEmpty();
    }

    private Optional<Role> currentRole() {
        try {
            return Optional.of(role.get());
        } catch (SkepException e) {
            return Optional.empty();
        }
    }
}
