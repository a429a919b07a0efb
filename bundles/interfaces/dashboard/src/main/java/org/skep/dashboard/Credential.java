package org.skep.dashboard;

import java.time.Instant;
import org.skep.access.users.Login;

/** A sign-in token or a session. */
public record Credential(Login login, Instant expiresAt) {}
