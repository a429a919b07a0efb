package org.skep.command.support.stack;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.compose.Declared;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.protocol.Mount;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackSpec;

/** Converts a project to a stack spec. External resources are left out. */
public final class StackSpecs {

    private StackSpecs() {}

    /** @param services the service specs, with their images resolved */
    public static StackSpec of(Project project, List<ServiceSpec> services) {
        Set<String> mountedVolumeNames = services.stream()
                .flatMap(service -> service.getTask().getContainer().getMountsList().stream())
                .filter(mount -> mount.getType() == Mount.Type.VOLUME)
                .map(Mount::getSource)
                .collect(Collectors.toSet());
        // Services of inactive profiles are kept: the deploy neither updates nor prunes them.
        return StackSpec.newBuilder()
                .addAllServices(services)
                .addAllKeptServices(project.inactive())
                .setRollbackOnFailure(project.rollbackOnFailure())
                .addAllNetworks(nonExternalSpecs(project.networks().values()))
                .addAllVolumes(nonExternalSpecs(project.volumes().values()).stream()
                        // Keep only the volumes that a service mounts. Skip names that are templates, because they are
                        // expanded separately for each task.
                        .filter(volume -> mountedVolumeNames.contains(
                                        volume.getAnnotations().getName())
                                && !volume.getAnnotations().getName().contains("{{"))
                        .toList())
                .addAllSecrets(nonExternalSpecs(project.secrets().values()))
                .addAllConfigs(nonExternalSpecs(project.configs().values()))
                .build();
    }

    /** Returns the specs of the project's services, before their images are resolved. */
    public static List<ServiceSpec> services(Project project) {
        List<ServiceSpec> specs =
                project.services().values().stream().map(Service::spec).toList();
        Set<String> oneShotNames = specs.stream()
                .flatMap(spec -> spec.getDependsOnList().stream())
                .filter(dependency -> dependency.getCondition() == Condition.COMPLETED)
                .map(ServiceDependency::getService)
                .collect(Collectors.toSet());
        return specs.stream()
                .map(spec -> oneShotNames.contains(spec.getAnnotations().getName()) ? restartOnlyOnFailure(spec) : spec)
                .toList();
    }

    /**
     * Sets the restart condition {@code on-failure} on a {@code service_completed_successfully} dependency, so that the
     * dependency is not restarted after it succeeds. A restart policy in the Compose file takes precedence.
     */
    private static ServiceSpec restartOnlyOnFailure(ServiceSpec spec) {
        if (spec.getTask().hasRestart()) {
            return spec;
        }
        ServiceSpec.Builder builder = spec.toBuilder();
        builder.getTaskBuilder()
                .setRestart(ServiceDefaults.RESTART.toBuilder().setCondition(RestartCondition.ON_FAILURE));
        return builder.build();
    }

    private static <S> List<S> nonExternalSpecs(Collection<Declared<S>> declared) {
        return declared.stream()
                .filter(object -> !object.external())
                .map(Declared::spec)
                .toList();
    }
}
