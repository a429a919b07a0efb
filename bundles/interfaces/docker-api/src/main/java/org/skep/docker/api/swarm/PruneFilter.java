package org.skep.docker.api.swarm;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.Timestamps;

/** Selects the unused objects that a prune request removes. */
record PruneFilter(Filters filters) {

    boolean test(Map<String, String> labels, Instant created) {
        Optional<Instant> until = filters.get("until").stream().findFirst().flatMap(Timestamps::parse);
        return filters.matchesLabels("label", labels)
                && filters.get("label!").stream().noneMatch(label -> Filters.hasLabel(labels, label))
                && until.filter(cutoff -> !created.isBefore(cutoff)).isEmpty();
    }
}
