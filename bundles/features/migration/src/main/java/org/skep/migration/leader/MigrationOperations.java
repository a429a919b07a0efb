package org.skep.migration.leader;

import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.NodeFanOut;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.EngineReportList;
import org.skep.protocol.control.MigrationProblems;
import org.skep.protocol.control.MigrationRecord;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.store.View;

/** Serves the Control API calls of {@code swarm migrate}. */
@Component
public final class MigrationOperations implements ControlMethods {

    private final ManagerStore store;
    private final NetworkOperations networks;
    private final VolumeOperations volumes;
    private final ServiceWriter serviceWriter;

    @Activate
    public MigrationOperations(
            @Reference ManagerStore store,
            @Reference NetworkOperations networks,
            @Reference VolumeOperations volumes,
            @Reference PlacementStrategyRegistry strategies,
            @Reference ManagerDriverRegistry drivers) {
        this.store = store;
        this.networks = networks;
        this.volumes = volumes;
        this.serviceWriter = new ServiceWriter(
                strategies, new RoutingMeshValidator(drivers), new VolumeMountValidator(drivers), Clock.systemUTC());
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getGetMigrationMethod(), call -> journal());
        api.addUnary(
                ControlGrpc.getWriteMigrationMethod(),
                call -> MigrationProblems.newBuilder()
                        .addAllProblems(write(call))
                        .build());
        api.addList(
                ControlGrpc.getQueryEnginesMethod(),
                call -> query(call.getKind(), call.getNodeIdsList()),
                part -> EngineReportList.newBuilder().addAllReports(part).build());
        api.addAction(ControlGrpc.getLeaveSwarmModeMethod(), call -> leaveSwarmMode(call.getReference()));
    }

    MigrationRecord journal() {
        Cluster cluster = store.view().cluster().orElse(Cluster.getDefaultInstance());
        return MigrationRecord.newBuilder()
                .setSequence(cluster.getMigrationSequence())
                .setJournal(cluster.getMigrationJournal())
                .build();
    }

    List<String> write(MigrationWrite request) {
        store.requireLeader();
        List<String> problems =
                new ArrayList<>(new MigrationWriter(request, networks, volumes, serviceWriter).write(store));
        if (request.getDryRun()) {
            problems.addAll(findHiddenVolumes(request.getCreate().getVolumesList()));
        }
        return problems;
    }

    /** Finds engine volumes that tasks would not get, because the node's state directory has data under the name. */
    private List<String> findHiddenVolumes(List<Volume> volumes) {
        List<String> nodeIds = volumes.stream()
                .flatMap(volume -> volume.getLocationsList().stream())
                .map(VolumeLocation::getNodeId)
                .distinct()
                .toList();
        if (nodeIds.isEmpty()) {
            return List.of();
        }
        ReachRequest request = ReachRequest.newBuilder()
                .setVolumeQuery(VolumeQuery.newBuilder()
                        .addAllNames(volumes.stream().map(Names::of).toList()))
                .build();
        NodeFanOut<List<String>> fanOut = new NodeFanOut<>(
                store.broker(),
                request,
                (node, response) -> describeHiddenVolumes(node, response.getVolumeReport()),
                failure -> List.of("cannot check volumes: " + failure));
        return fanOut.send(nodes(nodeIds)).values().stream()
                .flatMap(List::stream)
                .sorted()
                .toList();
    }

    private static List<String> describeHiddenVolumes(String node, VolumeReport report) {
        if (!report.getProblem().isEmpty()) {
            return List.of("cannot check the volumes of node " + node + ": " + report.getProblem());
        }
        return report.getVolumesMap().entrySet().stream()
                .filter(volume -> !volume.getValue().getUnusedDirectory().isEmpty())
                .map(volume -> "volume " + volume.getKey() + " on node " + node + " would use "
                        + volume.getValue().getDirectory()
                        + " instead of the engine's volume (move that directory away)")
                .toList();
    }

    private List<EngineReport> query(EngineQuery.Kind kind, List<String> nodeIds) {
        if (kind == EngineQuery.Kind.LEAVE_SWARM || kind == EngineQuery.Kind.UNRECOGNIZED) {
            throw SkepException.user("INVALID_ARGUMENT", kind + " is not an engine query", "");
        }
        return send(kind, nodeIds);
    }

    private void leaveSwarmMode(String nodeId) {
        String problem =
                send(EngineQuery.Kind.LEAVE_SWARM, List.of(nodeId)).get(0).getProblem();
        if (!problem.isEmpty()) {
            throw SkepException.state("MIGRATION_FAILED", "cannot leave swarm mode: " + problem, "");
        }
    }

    private List<EngineReport> send(EngineQuery.Kind kind, List<String> nodeIds) {
        List<Node> nodes = nodes(nodeIds);
        ReachRequest request = ReachRequest.newBuilder()
                .setEngineQuery(EngineQuery.newBuilder().setKind(kind))
                .build();
        NodeFanOut<EngineReport> fanOut = new NodeFanOut<>(
                store.broker(),
                request,
                (node, response) -> {
                    EngineReport report = response.getEngineReport();
                    return report.getProblem().isEmpty() ? report : problem(node + ": " + report.getProblem());
                },
                MigrationOperations::problem);
        Map<String, EngineReport> reports = fanOut.send(nodes);
        return nodeIds.stream()
                .map(id -> reports.get(id).toBuilder().setNodeId(id).build())
                .toList();
    }

    private static EngineReport problem(String text) {
        return EngineReport.newBuilder().setProblem(text).build();
    }

    private List<Node> nodes(List<String> ids) {
        View view = store.view();
        return ids.stream()
                .map(id -> view.nodes().get(id).orElseThrow(() -> ControlErrors.notFound("node", id)))
                .toList();
    }
}
