package org.skep.migration;

import java.util.List;
import org.skep.protocol.control.MigrationRecord;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;

/** The operations that {@code swarm migrate} needs. All of them require an admin. */
interface Migrations {

    /** Returns the journal of the current or last migration. */
    MigrationRecord journal();

    /**
     * Replaces the journal and changes objects, in one transaction.
     *
     * @return for a dry run, one line for each object that would be rejected; otherwise empty
     * @throws org.skep.api.SkepException {@code MIGRATION_CONFLICT} if the journal has changed since it was read
     */
    List<String> write(MigrationWrite write);

    /** Returns one report for each node. A node that does not respond gets a report with a problem. */
    List<EngineReport> queryEngines(EngineQuery.Kind kind, List<String> nodeIds);

    /** Makes a node's Docker Engine leave its Docker swarm. */
    void leaveSwarmMode(String nodeId);
}
