package org.skep.ingress.status;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Series;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.monitor.Unit;

/**
 * The recorded traffic of a route or a service.
 *
 * @param kind {@link #ROUTE} or {@link SeriesKey#SERVICE}
 */
public record TrafficHistory(String kind, String subject) {

    public static final String ROUTE = "route";

    /** The time over which the current values are measured. */
    public static final Duration WINDOW = Duration.ofMinutes(1);

    private static final double HIGH_ERROR_PERCENT = 5;
    private static final int MIN_REQUESTS = 10;

    /** A failure of a site with little traffic has some samples without errors. */
    private static final int SAMPLES_OF_RECOVERY = 3;

    public static TrafficHistory ofRoute(String address) {
        return new TrafficHistory(ROUTE, address);
    }

    /** Whether the requests of one {@link #WINDOW} show a failure. */
    public static boolean isFailing(double requests, double errorPercent) {
        return requests >= MIN_REQUESTS && errorPercent >= HIGH_ERROR_PERCENT;
    }

    public SeriesKey requests() {
        return new SeriesKey(kind, subject, "requests", Unit.PER_SECOND);
    }

    public SeriesKey errors() {
        return new SeriesKey(kind, subject, "errors", Unit.PERCENT);
    }

    public SeriesKey latency() {
        return new SeriesKey(kind, subject, "p95", Unit.SECONDS);
    }

    /**
     * The newest samples, which are NaN if the last minute has none.
     *
     * @param failingSince empty unless the last minute shows a failure
     */
    public record Current(double rate, double errorPercent, double p95Seconds, Optional<Instant> failingSince) {

        /** Failing sites come first, and then the busiest sites. */
        public static final Comparator<Current> ORDER = Comparator.comparing(
                        (Current current) -> current.failingSince.isEmpty())
                .thenComparingDouble(current -> current.rate > 0 ? -current.rate : 0);
    }

    public Current current(History history) {
        Series rates = history.read(requests(), WINDOW);
        Series shares = history.read(errors(), WINDOW);
        double requests = 0;
        double weighted = 0;
        for (int i = 0; i < Math.min(rates.values().size(), shares.values().size()); i++) {
            double count = rates.values().get(i) * rates.step().toSeconds();
            if (count > 0 && shares.values().get(i) >= 0) {
                requests += count;
                weighted += count * shares.values().get(i);
            }
        }
        Optional<Instant> since = isFailing(requests, weighted / requests) ? failingSince(history) : Optional.empty();
        return new Current(
                rates.last(), shares.last(), history.read(latency(), WINDOW).last(), since);
    }

    private Optional<Instant> failingSince(History history) {
        Series hour = history.read(errors(), Duration.ofHours(1));
        return startOfErrors(hour)
                .flatMap(start -> start.isAfter(hour.start().plus(WINDOW))
                        ? Optional.of(start)
                        : startOfErrors(history.read(errors(), History.MAX_RANGE))
                                .or(() -> Optional.of(start)));
    }

    /** Returns empty if the newest samples show a recovery. */
    private static Optional<Instant> startOfErrors(Series shares) {
        Optional<Instant> start = Optional.empty();
        int good = 0;
        for (int i = shares.values().size() - 1; i >= 0 && good < SAMPLES_OF_RECOVERY; i--) {
            if (shares.values().get(i) >= HIGH_ERROR_PERCENT) {
                start = Optional.of(shares.time(i));
                good = 0;
            } else if (!shares.values().get(i).isNaN()) {
                good++;
            }
        }
        return start;
    }
}
