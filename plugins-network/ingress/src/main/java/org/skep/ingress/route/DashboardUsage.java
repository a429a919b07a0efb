package org.skep.ingress.route;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.PluginUsage;
import org.skep.api.swarm.Swarm;

/** Reports the route of the dashboard, which needs both plug-ins. */
@Component
public final class DashboardUsage implements PluginUsage {

    private final Swarm swarm;

    @Activate
    public DashboardUsage(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Use> uses() {
        return IngressSettings.dashboard(swarm.localView()).isEmpty()
                ? List.of()
                : Stream.of("org.skep.ingress", "org.skep.dashboard")
                        .map(bundle -> new Use(bundle, "the setting dashboard of ingress"))
                        .toList();
    }
}
