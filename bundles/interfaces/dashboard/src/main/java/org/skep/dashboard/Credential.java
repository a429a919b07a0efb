package org.skep.dashboard;

import java.time.Instant;

/** A sign-in token or a session. */
public record Credential(String user, Instant expiresAt) {}
