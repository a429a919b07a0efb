package org.skep.alerts.monitor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
        Map<Boolean, Long> bySilence = alerts.stream()
                .filter(status ->
                        status.alert().firing() && status.alert().clearedAt().isEmpty())
                .collect(Collectors.partitioningBy(AlertStatus::silenced, Collectors.counting()));
        return Stream.concat(count(bySilence.get(false), "firing"), count(bySilence.get(true), "silenced"))
                .reduce((firing, silenced) -> firing + ", and " + silenced);
    }

    private static Stream<String> count(long alerts, String state) {
        return alerts == 0
                ? Stream.empty()
                : Stream.of((alerts == 1 ? "1 alert is " : alerts + " alerts are ") + state);
    }
}
