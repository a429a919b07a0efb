package org.skep.backups.coverage;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.swarm.Swarm;
import org.skep.control.server.ManagerStore;

/** The dashboard's page of the {@link LossReport}. */
@Component
public final class BackupSection implements DashboardSection {

    private final Swarm swarm;
    private final ManagerStore store;

    @Activate
    public BackupSection(@Reference Swarm swarm, @Reference ManagerStore store) {
        this.swarm = swarm;
        this.store = store;
    }

    @Override
    public String title() {
        return "Backups";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.OWN);
    }

    @Override
    public Content content(Page page, String subject) {

        LossReport report = new LossReport(store.localView(), swarm.localView());
        List<Row> rows = Stream.concat(
                        report.lines().stream()
                                .map(line -> List.of(
                                        Cell.of(line.data()),
                                        Cell.state(line.loss(), line.health()),
                                        Cell.of(line.details()))),
                        report.jobs().stream().map(job -> List.of(Cell.of(""), Cell.of(""), Cell.of(job))))
                .map(cells -> new Row(cells, List.of()))
                .toList();
        return new Content(List.of("Data", "Lost if all hosts fail now", "Details"), rows, List.of(), "");
    }
}
