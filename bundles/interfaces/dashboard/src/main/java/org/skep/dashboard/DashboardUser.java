package org.skep.dashboard;

import java.util.List;
import java.util.function.Supplier;
import org.skep.api.command.Role;
import org.skep.control.access.Principal;

/**
 * A signed-in user.
 *
 * @param role looked up on each use, because an admin may change it during the session
 * @param origin the browser's address, such as 127.0.0.1:51234
 */
record DashboardUser(String name, Supplier<Role> role, String origin, List<String> keyIds) {

    Principal principal() {
        return new Principal(name, role, keyIds);
    }
}
