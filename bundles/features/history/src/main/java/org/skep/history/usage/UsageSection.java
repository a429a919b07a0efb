package org.skep.history.usage;

import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Chart;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.swarm.Swarm;

/** The charts of resource usage on the pages of services and nodes. */
@Component
public final class UsageSection implements DashboardSection {

    private final Swarm swarm;

    @Activate
    public UsageSection(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String title() {
        return "Resource usage";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.SERVICE, Page.NODE);
    }

    @Override
    public Content content(Page page, String subject) {
        if (page == Page.NODE) {
            return Content.charts(List.of(
                    new Chart("CPU", NodeSeries.cpu(subject), List.of()),
                    new Chart("Memory", NodeSeries.memory(subject), List.of()),
                    new Chart("Disk", NodeSeries.disk(subject), List.of())));
        }
        return swarm.localView()
                .service(subject)
                .map(service -> Content.charts(List.of(
                        Chart.withDeploys("CPU", ServiceSeries.cpu(service.name()), service),
                        Chart.withDeploys("Memory", ServiceSeries.memory(service.name()), service))))
                .orElse(Content.EMPTY);
    }
}
