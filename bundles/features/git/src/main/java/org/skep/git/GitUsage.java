package org.skep.git;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.swarm.PluginUsage;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Reports the stacks that follow a repository. They also need the plug-ins for their builds and webhooks. */
@Component
public final class GitUsage implements PluginUsage {

    private final Swarm swarm;

    @Activate
    public GitUsage(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Use> uses() {
        SwarmView view = swarm.localView();
        List<Use> uses = new ArrayList<>();
        for (Resource<Source> source : view.resources(Source.TYPE)) {
            uses.add(new Use("org.skep.git", "stack " + source.name()));
            if (view.services(source.name()).stream()
                    .anyMatch(service ->
                            SwarmImageName.hasHost(service.definition().image()))) {
                uses.add(new Use("org.skep.builds", "stack " + source.name()));
            }
            if (!source.value().webhookSecret().isEmpty()) {
                uses.add(new Use("org.skep.dashboard", "webhook of stack " + source.name()));
            }
        }
        return uses;
    }
}
