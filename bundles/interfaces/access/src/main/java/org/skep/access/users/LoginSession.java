package org.skep.access.users;

import java.util.Optional;
import org.skep.api.command.Session;

/** A session of the shell, with its login. */
public interface LoginSession extends Session {

    /** Empty if another bundle runs the command for the user. */
    Optional<Login> login();
}
