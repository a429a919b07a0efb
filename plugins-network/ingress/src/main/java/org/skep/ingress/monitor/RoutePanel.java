package org.skep.ingress.monitor;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Panel;
import org.skep.api.swarm.Swarm;
import org.skep.ingress.route.TargetProbe;
import org.skep.ingress.status.RouteStatus;

/** The dashboard's table of routes. */
@Component(service = Panel.class)
public final class RoutePanel implements Panel {

    private final Swarm swarm;
    private final TargetProbe probe;

    @Activate
    public RoutePanel(@Reference Swarm swarm, @Reference TargetProbe probe) {
        this.swarm = swarm;
        this.probe = probe;
    }

    @Override
    public String title() {
        return "Routes";
    }

    @Override
    public List<String> columns() {
        return List.of("Route", "Service", "Target", "TLS", "Status");
    }

    @Override
    public List<Row> rows() {
        return LocalViews.of(swarm).map(view -> RouteStatus.all(view, probe)).orElse(List.of()).stream()
                .map(RoutePanel::row)
                .toList();
    }

    private static Row row(RouteStatus route) {
        List<String> cells = List.of(route.address(), route.service(), route.target(), route.tls(), route.status());
        return new Row(cells, List.of());
    }
}
