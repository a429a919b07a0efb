package org.skep.compose.projects;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.PluginUsage;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.control.access.Principal;
import org.skep.protocol.Service;

/** Reports the projects of all nodes. */
@Component
public final class ProjectUsage implements PluginUsage {

    private final Control control;

    @Activate
    public ProjectUsage(@Reference Control control) {
        this.control = control.withDefault(Principal.DAEMON);
    }

    @Override
    public List<Use> uses() {
        return control.services().list().stream()
                .map(Service::getSpec)
                .filter(Stacks::isOfProject)
                .map(spec -> new Use(
                        "org.skep.compose.projects",
                        "project " + spec.getAnnotations().getLabelsOrDefault(Stacks.LABEL, "")))
                .toList();
    }
}
