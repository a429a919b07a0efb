package org.skep.alerts.monitor;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.AlertStatus;
import org.skep.api.command.StatusSource;
import org.skep.api.swarm.Swarm;

/** Counts the firing alerts for the shell's status line. */
@Component
public final class FiringAlerts implements StatusSource {

    private final Swarm swarm;

    @Activate
    public FiringAlerts(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<String> warnings() {
        return swarm.findLocalView().flatMap(view -> describe(AlertStatus.all(view, swarm.now()))).stream()
                .toList();
    }

    static Optional<String> describe(List<AlertStatus> alerts) {
        long firing = alerts.stream()
                .filter(status ->
                        status.alert().firing() && status.alert().clearedAt().isEmpty())
                .count();
        return firing == 0
                ? Optional.empty()
                : Optional.of(firing == 1 ? "1 alert is firing" : firing + " alerts are firing");
    }
}
