package org.skep.compose.projects;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.command.support.field.ReplicaCount;
import org.skep.command.support.service.ScaleArgument;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.protocol.ServiceSpec;

/**
 * Restricts a project to the services named on the command line.
 *
 * @param names the service names, or empty for all services
 * @param noDeps whether to leave out their dependencies
 */
public record ServiceSelection(List<String> names, boolean noDeps) {

    /** @throws SkepException {@code NOT_FOUND} if the project does not have a named service */
    public Project applyTo(Project project) {
        if (names.isEmpty()) {
            return project;
        }
        Set<String> selected = new LinkedHashSet<>();
        Deque<String> pending = new ArrayDeque<>(names);
        while (!pending.isEmpty()) {
            String name = pending.remove();
            Service service = project.services().get(name);
            if (service == null && names.contains(name)) {
                throw unknownService(name, project);
            }
            if (service != null && selected.add(name) && !noDeps) {
                pending.addAll(service.dependsOn().keySet());
            }
        }
        Map<String, Service> services = new LinkedHashMap<>(project.services());
        services.keySet().retainAll(selected);
        if (noDeps) {
            services.replaceAll((name, service) ->
                    service.withSpec(service.spec().toBuilder().clearDependsOn().build()));
        }
        return project.withServices(services);
    }

    public static SkepException unknownService(String name, Project project) {
        return SkepException.user(
                ErrorCodes.NOT_FOUND,
                "the Compose files have no service " + name,
                "the services are " + String.join(", ", project.services().keySet()));
    }

    /** Overrides the replica counts of services. */
    public static Project scale(Project project, List<ScaleArgument> scales) {
        Map<String, Service> scaled = new LinkedHashMap<>(project.services());
        for (ScaleArgument scale : scales) {
            if (!scaled.containsKey(scale.service())) {
                throw unknownService(scale.service(), project);
            }
            scaled.computeIfPresent(scale.service(), (name, service) -> {
                ServiceSpec.Builder spec = service.spec().toBuilder();
                ReplicaCount.set(spec, scale.replicas());
                return service.withSpec(spec.build());
            });
        }
        return project.withServices(scaled);
    }
}
