package org.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeLeader;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginDescription;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.EngineReportList;
import org.skep.protocol.control.MigrationObjects;
import org.skep.protocol.control.MigrationProblems;
import org.skep.protocol.control.MigrationRecord;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.reach.EngineQuery;
import org.skep.protocol.reach.EngineReport;
import org.skep.template.Json;

/** Skep's leader for a migration. The Skep node {@code skep-n1} is on the engine of {@code n1}. */
final class FakeMigrations {
    static final String PREFIX = "skep-";

    final List<String> dryRunProblems = new ArrayList<>();
    final List<Object> standaloneContainers = new ArrayList<>();

    /** The stopped containers on the node n2. */
    final List<Object> stoppedContainers = new ArrayList<>();

    MigrationObjects created = MigrationObjects.getDefaultInstance();
    final List<String> removedVolumes = new ArrayList<>();
    boolean tasksFail;

    private final FakeControl control;
    private final FakeSwarmMode swarmMode;
    private final ContainerTracker containers;
    private final Interrupter interrupter;
    private MigrationRecord stored = MigrationRecord.getDefaultInstance();

    FakeMigrations(FakeControl control, FakeSwarmMode swarmMode, ContainerTracker containers, Interrupter interrupter) {
        this.control = control;
        this.swarmMode = swarmMode;
        this.containers = containers;
        this.interrupter = interrupter;
        FakeLeader leader = control.leader;
        leader.on(ControlGrpc.getGetMigrationMethod(), request -> stored);
        leader.on(
                ControlGrpc.getWriteMigrationMethod(),
                request -> MigrationProblems.newBuilder()
                        .addAllProblems(write(request))
                        .build());
        leader.on(
                ControlGrpc.getQueryEnginesMethod(),
                request -> EngineReportList.newBuilder()
                        .addAllReports(queryEngines(request.getKind(), request.getNodeIdsList()))
                        .build());
        leader.onChange(ControlGrpc.getLeaveSwarmModeMethod(), request -> leaveSwarmMode(request.getReference()));

        for (int i = 1; i <= 3; i++) {
            Node.Builder node = Node.newBuilder().setId(PREFIX + "n" + i);
            node.getStatusBuilder().setState(NodeStatus.State.READY);
            node.getDescriptionBuilder()
                    .setHostname("host" + i)
                    .setFeatureLevel(FeatureLevel.KNOWN)
                    .setGivesFiles(true)
                    .getEngineBuilder()
                    .addPlugins(
                            PluginDescription.newBuilder().setType("Runtime").setName("docker"));
            control.nodes.add(node.build());
        }
    }

    MigrationRecord journal() {
        return stored;
    }

    private List<String> write(MigrationWrite write) {
        interrupter.requireAlive();
        assertThat(write.getSequence()).isEqualTo(stored.getSequence());
        if (write.getDryRun()) {
            return dryRunProblems;
        }
        interrupter.step();
        stored = MigrationRecord.newBuilder()
                .setSequence(write.getSequence() + 1)
                .setJournal(write.getJournal())
                .build();
        for (String name : write.getRemoveServicesList()) {
            control.tasks.stream()
                    .filter(task -> task.getServiceId().equals(name))
                    .forEach(task -> containers.stop(task.getId()));
            control.tasks.removeIf(task -> task.getServiceId().equals(name));
            control.services.removeIf(service -> service.getId().equals(name));
        }
        removedVolumes.addAll(write.getRemoveVolumesList());
        control.volumes.removeIf(volume -> write.getRemoveVolumesList().contains(Names.of(volume)));
        if (write.hasCreate()) {
            create(write.getCreate());
        }
        interrupter.step();
        return List.of();
    }

    private void create(MigrationObjects objects) {
        assertThat(swarmMode.networks).as("networks of swarm mode").isEmpty();
        assertThat(control.services).isEmpty();
        assertThat(control.networks).isEmpty();
        assertThat(control.volumes).isEmpty();
        created = objects;
        objects.getNetworksList().forEach(spec -> control.leader().call(leader -> leader.createNetwork(spec)));
        control.volumes.addAll(objects.getVolumesList());
        for (ServiceSpec spec : objects.getServicesList()) {
            String name = spec.getAnnotations().getName();
            control.services.add(Service.newBuilder()
                    .setId(name)
                    .setSpec(spec)
                    .setMigrated(true)
                    .build());
            String nodeId = control.volumes.stream()
                    .filter(volume -> !SlotVolumes.named(spec).isEmpty())
                    .flatMap(volume -> VolumeLocations.current(volume).stream())
                    .map(location -> location.getNodeId().substring(PREFIX.length()))
                    .findFirst()
                    .orElse("n1");
            for (int slot = 1; slot <= spec.getReplicated().getReplicas(); slot++) {
                Task task = Task.newBuilder()
                        .setId(name + "." + slot + "." + stored.getSequence())
                        .setServiceId(name)
                        .setServiceAnnotations(spec.getAnnotations())
                        .setDesiredState(TaskState.RUNNING)
                        .setStatus(
                                tasksFail
                                        ? TaskStatus.newBuilder()
                                                .setState(TaskState.REJECTED)
                                                .setErr("no such image")
                                        : TaskStatus.newBuilder().setState(TaskState.RUNNING))
                        .build();
                control.tasks.add(task);
                if (!tasksFail) {
                    containers.start(task.getId(), name, nodeId, true);
                }
            }
        }
    }

    private List<EngineReport> queryEngines(EngineQuery.Kind kind, List<String> nodeIds) {
        interrupter.requireAlive();
        return nodeIds.stream()
                .map(id -> EngineReport.newBuilder()
                        .setNodeId(id)
                        .addUserRules("-N DOCKER-USER")
                        .setJson(ByteString.copyFromUtf8(Json.compact(respond(kind, id.substring(PREFIX.length())))))
                        .build())
                .toList();
    }

    private Object respond(EngineQuery.Kind kind, String nodeId) {
        return switch (kind) {
            case INFO -> swarmMode.info(nodeId);
            case CONTAINERS ->
                Stream.concat(containers.listOn(nodeId).stream(), standaloneContainers.stream())
                        .toList();
            case ALL_CONTAINERS ->
                Stream.concat(
                                containers.listOn(nodeId).stream(),
                                stoppedContainers.stream().filter(container -> nodeId.equals("n2")))
                        .toList();
            case NETWORKS -> swarmMode.networks.values();
            case VOLUMES -> Map.of("Volumes", List.of());
            case IMAGES -> List.of(Map.of("RepoTags", List.of("db:1", "web:1")));
            default -> throw new AssertionError("unexpected query " + kind);
        };
    }

    private void leaveSwarmMode(String nodeId) {
        interrupter.step();
        assertThat(swarmMode.departed.add(nodeId.substring(PREFIX.length())))
                .as("still in swarm mode")
                .isTrue();
        interrupter.step();
    }
}
