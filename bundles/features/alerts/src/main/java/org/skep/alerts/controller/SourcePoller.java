package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.alerts.state.Alert;
import org.skep.api.alert.Condition;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Combines the polls of all condition sources. Not thread-safe. */
final class SourcePoller {

    /** How long the alerts of an absent source are kept, so that an update of its plug-in resolves no alert. */
    private static final Duration ABSENCE_TIMEOUT = Duration.ofMinutes(10);

    private final Map<String, Instant> absentSince = new HashMap<>();

    Observation poll(Swarm swarm, List<PolledSource> sources, Instant now) throws InterruptedException {
        SwarmView view = swarm.localView();
        Map<String, Observation.Report> reports = new LinkedHashMap<>();
        Set<String> absent = Alert.all(view).stream().map(Alert::source).collect(Collectors.toCollection(HashSet::new));
        Set<String> unavailable = new HashSet<>();
        for (PolledSource source : sources) {
            Optional<List<Condition>> conditions = source.poll(swarm::now);
            String name = source.name();
            absent.remove(name);
            if (conditions.isEmpty()) {
                unavailable.add(name);
            }
            for (Condition condition : conditions.orElse(List.of())) {
                reports.putIfAbsent(Alert.nameOf(condition), new Observation.Report(name, condition));
            }
        }
        absentSince.keySet().retainAll(absent);
        for (String name : absent) {
            absentSince.putIfAbsent(name, now);
            if (now.isBefore(absentSince.get(name).plus(ABSENCE_TIMEOUT))) {
                unavailable.add(name);
            }
        }
        return new Observation(reports, unavailable);
    }
}
