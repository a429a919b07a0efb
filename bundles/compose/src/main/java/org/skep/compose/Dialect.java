package org.skep.compose;

/** The command that a project is read for. It matters where {@code docker stack} and Docker Compose read a file differently. */
public enum Dialect {
    STACK,
    COMPOSE
}
