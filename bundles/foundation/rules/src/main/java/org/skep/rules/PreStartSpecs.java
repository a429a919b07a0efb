package org.skep.rules;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.HealthConfig;
import org.skep.protocol.ImageName;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.StepOverrides;
import org.skep.protocol.TaskSpec;

/** Derives the task specification of a pre-start step from the specification of the step's service. */
public final class PreStartSpecs {

    /** The prefix of the labels that name a container's stack, project and service. */
    private static final String DOCKER_LABEL_PREFIX = "com.docker.";

    private PreStartSpecs() {}

    public static TaskSpec of(TaskSpec service, PreStartStep step) {
        TaskSpec.Builder spec = service.toBuilder().clearPreStart();
        spec.setContainer(container(service.getContainer(), step));
        if (step.getOverrides().hasResources()) {
            spec.setResources(step.getOverrides().getResources());
        }
        spec.setRestart(RestartPolicy.newBuilder().setCondition(RestartPolicy.RestartCondition.NONE));
        // The old tasks run until the steps have completed, so a step must not need resources that those tasks hold.
        if (spec.hasResources()) {
            spec.getResourcesBuilder().clearReservations();
        }
        if (spec.hasPlacement()) {
            spec.getPlacementBuilder().clearMaxReplicas();
        }
        for (NetworkAttachmentConfig.Builder network : spec.getNetworksBuilderList()) {
            network.clearAddresses().clearAliases();
        }
        return spec.build();
    }

    private static ContainerSpec container(ContainerSpec service, PreStartStep step) {
        ContainerSpec.Builder container = service.toBuilder();
        container.clearCommand().clearArgs().addAllArgs(step.getCommandList());
        container.clearEnv().addAllEnv(environment(service.getEnvList(), step.getEnvList()));
        container.setHealthcheck(HealthConfig.newBuilder().addTest("NONE"));
        container.clearTty().clearOpenStdin();
        // The host name and the labels for proxies would direct the service's traffic to the step.
        container.clearHostname();
        service.getLabelsMap().keySet().stream()
                .filter(label -> !label.startsWith(DOCKER_LABEL_PREFIX) && !label.equals(RemovedLogs.ARCHIVE_LABEL))
                .forEach(container::removeLabels);
        if (!step.getImage().isEmpty()) {
            // The service's user, groups and directory may not exist in another image.
            container.setImage(ImageName.tagged(step.getImage()));
            container.clearUser().clearGroups().clearDir();
            if (!RegistryLogins.hasImage(RegistryLogins.registryOf(service.getImage()), step.getImage())) {
                container.clearPullOptions();
            }
        }
        override(container, step.getOverrides());
        if (!step.getUser().isEmpty()) {
            container.setUser(step.getUser());
        }
        if (!step.getDir().isEmpty()) {
            container.setDir(step.getDir());
        }
        if (step.getPrivileged()) {
            container.getHostBuilder().setPrivileged(true);
        }
        return container.build();
    }

    private static void override(ContainerSpec.Builder container, StepOverrides overrides) {
        ContainerSpec values = overrides.getContainer();
        container.putAllLabels(values.getLabelsMap());
        for (FieldDescriptor field : PreStartSteps.OVERRIDABLE_FIELDS) {
            if (overrides.getContainerFieldsList().contains(field.getName())) {
                container.clearField(field);
                if (values.getAllFields().containsKey(field)) {
                    container.setField(field, values.getField(field));
                }
            }
        }
    }

    private static List<String> environment(List<String> ofService, List<String> ofStep) {
        Map<String, String> variablesByName = new LinkedHashMap<>();
        Stream.concat(ofService.stream(), ofStep.stream())
                .forEach(variable -> variablesByName.put(variable.split("=", 2)[0], variable));
        return List.copyOf(variablesByName.values());
    }
}
