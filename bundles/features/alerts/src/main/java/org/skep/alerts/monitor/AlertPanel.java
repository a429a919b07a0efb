package org.skep.alerts.monitor;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.LocalViews;
import org.skep.alerts.state.AlertStatus;
import org.skep.api.monitor.Panel;
import org.skep.api.swarm.Swarm;

/** The dashboard's table of alerts. */
@Component(service = Panel.class)
public final class AlertPanel implements Panel {

    private final Swarm swarm;

    @Activate
    public AlertPanel(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String title() {
        return "Alerts";
    }

    @Override
    public List<String> columns() {
        return List.of("Name", "State", "Severity", "Since", "Summary");
    }

    @Override
    public List<Row> rows() {
        return LocalViews.of(swarm).stream()
                .flatMap(view -> AlertStatus.all(view, swarm.now()).stream())
                .map(AlertPanel::row)
                .toList();
    }

    private static Row row(AlertStatus alert) {
        List<String> cells = List.of(alert.name(), alert.state(), alert.severity(), alert.since(), alert.summary());
        Action silence = new Action("Silence for 2 hours", List.of("alert", "silence", "--for", "2h", alert.name()));
        return new Row(cells, alert.silenced() ? List.of() : List.of(silence));
    }
}
