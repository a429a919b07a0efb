package org.skep.alerts.monitor;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.AlertStatus;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.Panel;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** The alerts in the dashboard. The overview has only the alerts that fire. */
@Component
public final class AlertSection implements DashboardSection {

    private static final List<String> COLUMNS = List.of("Alert", "State", "Severity", "Since", "Summary");

    private final Swarm swarm;

    @Activate
    public AlertSection(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String title() {
        return "Alerts";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.OWN, Page.OVERVIEW);
    }

    @Override
    public int order() {
        return 10;
    }

    @Override
    public Content content(Page page, String subject) {
        return swarm.findLocalView().map(view -> content(page, view)).orElse(Content.EMPTY);
    }

    private Content content(Page page, SwarmView view) {
        List<AlertStatus> alerts = AlertStatus.all(view, swarm.now());
        List<Row> rows = alerts.stream()
                .filter(status -> page == Page.OWN || status.alert().firing())
                .sorted(Comparator.comparing((AlertStatus status) -> !isUrgent(status))
                        .thenComparing(status -> status.alert().condition().severity() != Severity.CRITICAL))
                .map(status -> row(status, view))
                .toList();
        return new Content(
                COLUMNS, rows, List.of(), FiringAlerts.describe(alerts).orElse(""));
    }

    private static boolean isUrgent(AlertStatus status) {
        return status.alert().firing() && status.alert().clearedAt().isEmpty() && !status.silenced();
    }

    private static Row row(AlertStatus alert, SwarmView view) {
        List<Cell> cells = List.of(
                name(alert, view),
                Cell.state(alert.state(), isUrgent(alert) ? Cell.State.BAD : Cell.State.IDLE),
                Cell.of(alert.severity()),
                Cell.of(alert.since()),
                Cell.of(alert.summary()));
        Panel.Action silence =
                new Panel.Action("Silence for 2 hours", List.of("alert", "silence", "--for", "2h", alert.name()));
        return new Row(cells, alert.silenced() ? List.of() : List.of(silence));
    }

    /** Links to the alert's subject. Conditions do not name the kind of their subject, but most types start with it. */
    private static Cell name(AlertStatus alert, SwarmView view) {
        Condition condition = alert.alert().condition();
        String subject = condition.subject();
        if (condition.type().startsWith("route-")) {
            return Cell.link(alert.name(), "pages", "routes", subject);
        }
        boolean isNode = view.nodes().stream().anyMatch(node -> node.hostname().equals(subject));
        if (view.service(subject).isPresent() && (!isNode || condition.type().matches("(service|job|update)-.*"))) {
            return Cell.link(alert.name(), "services", subject);
        }
        return isNode ? Cell.link(alert.name(), "nodes", subject) : Cell.of(alert.name());
    }
}
