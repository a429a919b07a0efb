package org.skep.compose.projects;

import com.google.protobuf.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.runtime.ContainerLabels;
import org.skep.compose.Declared;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.VolumeSpec;
import org.skep.template.task.TaskTemplates;

/** Adapts a project to Docker Compose semantics: pins it to one node and applies Compose's defaults. */
record SingleNodeBinding(String nodeId) {

    /** Updates all tasks at once, without monitoring. The monitor time is 1 ms, because zero selects the default. */
    private static final UpdateConfig UPDATE_ALL_AT_ONCE = UpdateConfig.newBuilder()
            .setFailureAction(UpdateConfig.FailureAction.CONTINUE)
            .setMonitor(Duration.newBuilder().setNanos(1_000_000))
            .build();

    private static final RestartPolicy NO_RESTART = RestartPolicy.newBuilder()
            .setCondition(RestartPolicy.RestartCondition.NONE)
            .build();

    static final String SERVICE_LABEL = "com.docker.compose.service";

    Project bind(Project project) {
        return new Project(
                project.name(),
                mapValues(project.services(), (name, service) -> bind(project.name(), name, service)),
                project.inactive(),
                mapValues(project.networks(), (name, network) -> bind(network)),
                mapValues(project.volumes(), (name, volume) -> bind(project.name(), volume)),
                project.secrets(),
                project.configs(),
                /* rollbackOnFailure= */ false,
                project.problems());
    }

    private static <T> Map<String, T> mapValues(Map<String, T> all, BiFunction<String, T, T> change) {
        Map<String, T> changed = new LinkedHashMap<>(all);
        changed.replaceAll(change);
        return changed;
    }

    private static Declared<NetworkSpec> bind(Declared<NetworkSpec> network) {
        if (network.external() || !network.spec().getDriverConfig().getName().isEmpty()) {
            return network;
        }
        NetworkSpec.Builder spec = network.spec().toBuilder();
        spec.getDriverConfigBuilder().setName(PredefinedNetworks.BRIDGE);
        return new Declared<>(spec.build(), false);
    }

    /** The label outlasts the project's services, and distinguishes the volume from that of a removed stack. */
    private static Declared<VolumeSpec> bind(String project, Declared<VolumeSpec> volume) {
        VolumeSpec.Builder spec = volume.spec().toBuilder();
        spec.getAnnotationsBuilder().putLabels(ContainerLabels.PROJECT, project);
        return new Declared<>(spec.build(), volume.external());
    }

    private Service bind(String project, String name, Service service) {
        ServiceSpec.Builder spec = service.spec().toBuilder();
        if (!spec.hasReplicated()) {
            spec.setReplicated(ReplicatedService.newBuilder().setReplicas(replicaCount(service.spec())));
        }
        if (!spec.hasUpdate()) {
            spec.setUpdate(UPDATE_ALL_AT_ONCE);
        }
        // A zero duration disables the update's time limit, because a Compose update does not wait for containers to
        // become healthy.
        spec.getUpdateBuilder().setMaxWait(Duration.getDefaultInstance());
        TaskSpec.Builder task = spec.getTaskBuilder();
        // Ignore placement rules and reservations: the Compose files may also be written for a multi-node swarm, but
        // the project runs only on this node.
        task.getPlacementBuilder()
                .clearConstraints()
                .clearPreferences()
                .clearMaxReplicas()
                .addConstraints("node.id==" + nodeId);
        if (task.hasResources()) {
            task.getResourcesBuilder().clearReservations();
        }
        if (!task.hasRestart()) {
            task.setRestart(NO_RESTART);
        }
        // Escape template braces, because Docker Compose has no templates and passes values to the container unchanged.
        List<String> variables = escape(task.getContainer().getEnvList());
        task.getContainerBuilder().clearEnv().addAllEnv(variables);
        for (PreStartStep.Builder step : task.getPreStartBuilderList()) {
            List<String> stepVariables = escape(step.getEnvList());
            step.clearEnv().addAllEnv(stepVariables);
        }
        // Tools use these labels to find the containers of a project.
        task.getContainerBuilder().putLabels(ContainerLabels.PROJECT, project).putLabels(SERVICE_LABEL, name);
        spec.getEndpointBuilder()
                .getPortsBuilderList()
                .forEach(port -> port.setPublishMode(PortConfig.PublishMode.HOST));
        if (!service.containerName().isEmpty()) {
            task.getNetworksBuilderList().stream()
                    .filter(network -> !PredefinedNetworks.NAMES.contains(network.getTarget()))
                    .forEach(network -> network.addAliases(service.containerName()));
        }
        return service.withSpec(spec.build());
    }

    private static List<String> escape(List<String> variables) {
        return variables.stream().map(TaskTemplates::escapeVariable).toList();
    }

    /** Compose has no jobs or global services, so they become replicated services. */
    private static long replicaCount(ServiceSpec spec) {
        return spec.hasReplicatedJob() ? spec.getReplicatedJob().getTotalCompletions() : 1;
    }
}
