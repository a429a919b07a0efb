package org.skep.compose;

/** Selects whose rules apply where {@code docker stack} and Docker Compose interpret a Compose file differently. */
public enum Dialect {
    STACK,
    COMPOSE
}
