package org.skep.migration;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import org.skep.control.LeaderCalls;
import org.skep.protocol.control.EngineReportList;
import org.skep.protocol.control.GetMigrationRequest;
import org.skep.protocol.control.MigrationRecord;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.control.QueryEnginesRequest;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;

/** Implements {@link Migrations} with calls to the leader. */
record MigrationsClient(LeaderCalls calls) implements Migrations {

    @Override
    public MigrationRecord journal() {
        return calls.leader().call(leader -> leader.getMigration(GetMigrationRequest.getDefaultInstance()));
    }

    @Override
    public List<String> write(MigrationWrite write) {
        return calls.leader().call(leader -> leader.writeMigration(write)).getProblemsList();
    }

    @Override
    public List<EngineReport> queryEngines(EngineQuery.Kind kind, List<String> nodeIds) {
        QueryEnginesRequest request = QueryEnginesRequest.newBuilder()
                .setKind(kind)
                .addAllNodeIds(nodeIds)
                .build();
        return calls.leader().list(leader -> leader.queryEngines(request), EngineReportList::getReportsList);
    }

    @Override
    public void leaveSwarmMode(String nodeId) {
        calls.leader().call(leader -> leader.leaveSwarmMode(reference(nodeId)));
    }
}
