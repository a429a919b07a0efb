package org.skep.command.support.field;

/** The command that a service flag belongs to. */
public enum ServiceOperation {
    CREATE,
    UPDATE
}
