package org.skep.shell.remote;

import java.util.Optional;
import org.skep.api.command.Session;

/** A session whose client may be {@code skep -H}. */
public interface RemoteSession extends Session {

    Optional<RemoteClient> remoteClient();
}
