package org.skep.migration;

import java.util.Locale;

/** The progress of a migration. A phase is stored before its work starts, and the work can be repeated. */
enum MigrationPhase {
    /** Swarm mode runs the services. */
    PREPARED,
    /** Swarm mode's nodes are being paused. The services still run. */
    PAUSING,
    /** Swarm mode's tasks are being stopped. Skep does not have the services yet. */
    STOPPING,
    /** Skep has the services, and is starting their tasks. */
    STARTING,
    MIGRATED,
    /** A rollback has removed the services from Skep, and waits for their containers to stop. */
    REMOVING,
    /** A rollback is starting the services in swarm mode. */
    RESTORING,
    /** The engines are leaving swarm mode. */
    FINISHING,
    FINISHED;

    boolean isRollingBack() {
        return this == REMOVING || this == RESTORING;
    }

    boolean runsInSkep() {
        return this == STARTING || this == MIGRATED;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
