package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.skep.control.LeaderStub;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.reach.EngineQuery;

/** Makes the engines leave swarm mode. */
record MigrationFinisher(MigrationContext context) {

    void check() {
        Findings findings = new Findings();
        SkepTaskCounter counter = new SkepTaskCounter(context);
        for (SwarmModeService service : context.plan().source().migratedServices()) {
            DowntimeTracker.TaskCount count = counter.count(service);
            if (!count.isComplete()) {
                findings.refuse(count.describe(service.name()));
            }
        }
        findings.attempt(
                "an engine cannot leave",
                () -> context.engines(context.plan()).containers().stream()
                        .filter(NodeEngines.EngineContainer::isSwarmModeTask)
                        .forEach(container -> findings.refuse(
                                container.describe() + " is a task of swarm mode, and would be removed",
                                "remove its service with \"docker service rm\", and deploy it to Skep")));
        new AnonymousVolumeCheck(context.plan().source(), context.discardAnonymousVolumes(), findings)
                .checkFinish(context.engines(context.plan()));
        findings.report("finish the migration", context.session().err());
    }

    void run() {
        MigrationPlan plan = context.plan();
        context.journals().save(context.journal().in(MigrationPhase.FINISHING));
        Map<String, JsonValue> infos = context.engines(plan).query(EngineQuery.Kind.INFO);
        List<SwarmModeNode> workersFirst = plan.source().nodes().stream()
                .sorted(Comparator.comparing(SwarmModeNode::isManager))
                .toList();
        for (SwarmModeNode node : workersFirst) {
            String skepNodeId = plan.skepNodeIds().get(node.id());
            JsonValue info = infos.get(skepNodeId);
            if (info != null && isMember(info, node)) {
                context.progress("The engine of " + node.hostname() + " leaves swarm mode");
                context.control().leader().call(leader -> leader.leaveSwarmMode(LeaderStub.reference(skepNodeId)));
            }
        }
        context.journals().save(MigrationJournal.EMPTY.in(MigrationPhase.FINISHED));
    }

    /** An engine with another node ID has joined a swarm since the cut-over. A locked engine reports no node ID. */
    private static boolean isMember(JsonValue info, SwarmModeNode node) {
        String nodeId = text(info, "Swarm.NodeID");
        return !text(info, "Swarm.LocalNodeState").equals("inactive") && (nodeId.isEmpty() || nodeId.equals(node.id()));
    }
}
