package org.skep.alerts.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.Alert;
import org.skep.alerts.state.NotifierStatus;
import org.skep.alerts.text.Texts;
import org.skep.api.alert.Condition;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** The metrics of alerts and notifiers. Workers report none. */
@Component(service = MetricSource.class)
public final class AlertMetrics implements MetricSource {

    private static final String FIRING_HELP = "1 for each alert that is firing, including silenced alerts";
    private static final String QUEUED_HELP = "Messages that wait for delivery to a notifier";
    private static final String FAILING_HELP = "1 if a notifier is disabled or failing, otherwise 0";

    private final Swarm swarm;

    @Activate
    public AlertMetrics(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Metric> metrics() {
        return swarm.findLocalView().map(AlertMetrics::collect).orElse(List.of());
    }

    private static List<Metric> collect(SwarmView view) {
        List<Metric> metrics = new ArrayList<>();
        for (Alert alert : Alert.all(view)) {
            if (alert.firing()) {
                Condition condition = alert.condition();
                Map<String, String> labels = Map.of(
                        "type", condition.type(),
                        "subject", condition.subject(),
                        "severity", Texts.severity(condition));
                metrics.add(Metric.gauge("alert_firing", FIRING_HELP, labels, 1));
            }
        }
        for (NotifierStatus notifier : NotifierStatus.all(view)) {
            Map<String, String> labels = Map.of("notifier", notifier.name());
            int failing = notifier.error().isEmpty() ? 0 : 1;
            metrics.add(Metric.gauge("notifier_queued_messages", QUEUED_HELP, labels, notifier.queued()));
            metrics.add(Metric.gauge("notifier_failing", FAILING_HELP, labels, failing));
        }
        return metrics;
    }
}
