package org.skep.compose.projects;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.runtime.ContainerLabels;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.control.Control;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Names;
import org.skep.protocol.ServiceSpec;

/** Adapts the services of a project, so that their next containers keep or renew the anonymous volumes. */
record VolumeRetention(Control control, ProjectEngine engine) {

    /** @param renewed the services whose containers get new anonymous volumes */
    Project applyTo(Project project, Set<String> renewed) throws InterruptedException {
        Map<String, ContainerSpec> deployedByName = control.services().ofStack(project.name()).stream()
                .collect(Collectors.toMap(
                        Names::of, service -> service.getSpec().getTask().getContainer()));
        LegacyVolumes legacy = LegacyVolumes.of(project, control, engine);
        Map<String, Service> services = new LinkedHashMap<>();
        for (Map.Entry<String, Service> entry : project.services().entrySet()) {
            ServiceSpec.Builder spec = entry.getValue().spec().toBuilder();
            Optional<ContainerSpec> deployed =
                    Optional.ofNullable(deployedByName.get(spec.getAnnotations().getName()));
            boolean renew = renewed.contains(entry.getKey());
            long generation = deployed.map(VolumeRetention::generation).orElse(0L) + (renew ? 1 : 0);
            if (generation > 0) {
                spec.getTaskBuilder()
                        .getContainerBuilder()
                        .putLabels(ContainerLabels.VOLUME_GENERATION, Long.toString(generation));
            }
            legacy.mount(spec, deployed, renew);
            services.put(entry.getKey(), entry.getValue().withSpec(spec.build()));
        }
        return project.withServices(services);
    }

    private static long generation(ContainerSpec container) {
        return ContainerLabels.volumeGeneration(container.getLabelsMap());
    }
}
