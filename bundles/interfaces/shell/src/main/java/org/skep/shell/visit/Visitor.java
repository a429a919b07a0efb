package org.skep.shell.visit;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.command.Role;
import org.skep.api.command.Session;

/**
 * Command caller: the user who runs a command, with the command's streams.
 *
 * @param role looked up for every command, because an admin may change it during the session
 * @param origin the client's address, such as 10.0.0.7:51234
 * @param screen the terminal, if {@code out} is connected to one
 * @param keyIds the key of a swarm user's login, which the leader checks again; otherwise empty
 */
public record Visitor(
        String user,
        Supplier<Role> role,
        String origin,
        InputStream in,
        OutputStream out,
        OutputStream err,
        Optional<Session.Screen> screen,
        List<String> keyIds) {

    /** Creates a caller without a login. */
    public Visitor(
            String user,
            Supplier<Role> role,
            String origin,
            InputStream in,
            OutputStream out,
            OutputStream err,
            Optional<Session.Screen> screen) {
        this(user, role, origin, in, out, err, screen, List.of());
    }
}
