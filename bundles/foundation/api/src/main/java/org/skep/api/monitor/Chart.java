package org.skep.api.monitor;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.skep.api.swarm.RevisionInfo;
import org.skep.api.swarm.ServiceInfo;

/** A chart of a series of the {@link History}. The dashboard's user selects the range. */
public record Chart(String title, SeriesKey series, List<Marker> markers) {

    /** A vertical line. */
    public record Marker(Instant time, String label) {

        public static Marker of(RevisionInfo revision) {
            String change = (revision.rollback() ? "Rollback, revision " : "Revision ") + revision.number();
            String user = revision.user().isEmpty() ? "" : " by " + revision.user();
            return new Marker(revision.createdAt(), change + user + ": " + revision.image());
        }
    }

    public Chart {
        Objects.requireNonNull(title);
        Objects.requireNonNull(series);
        markers = List.copyOf(markers);
    }

    /** Returns a chart with a marker for each revision of a service. */
    public static Chart withDeploys(String title, SeriesKey series, ServiceInfo service) {
        return new Chart(
                title, series, service.revisions().stream().map(Marker::of).toList());
    }
}
