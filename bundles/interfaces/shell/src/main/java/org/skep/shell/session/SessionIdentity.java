package org.skep.shell.session;

import java.util.function.Supplier;
import org.skep.api.command.Role;

/**
 * The authenticated user of a session.
 *
 * @param role looked up for every command, because an admin may change it during the session
 * @param origin the client's address, or {@code unix:USER} for a client of the local socket
 * @param key fingerprint of the key that opened the session
 */
public record SessionIdentity(String user, Supplier<Role> role, String origin, String key) {}
