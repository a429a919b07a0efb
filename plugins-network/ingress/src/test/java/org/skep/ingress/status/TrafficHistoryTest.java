package org.skep.ingress.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongToDoubleFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Series;
import org.skep.api.monitor.SeriesKey;

class TrafficHistoryTest {

    private static final Instant NOW = Instant.parse("2030-01-01T12:00:00Z");

    private final TrafficHistory route = TrafficHistory.ofRoute("a.test");

    /** @param errorPercent by the age of a sample in seconds */
    private Optional<Instant> failingSince(double rate, LongToDoubleFunction errorPercent) {
        History history = new History() {
            @Override
            public Series read(SeriesKey key, Duration range) {
                long step = range.toHours() > 1 ? 300 : 10;
                List<Double> values = LongStream.iterate(range.toSeconds(), age -> age >= 0, age -> age - step)
                        .mapToObj(age -> key.equals(route.errors()) ? errorPercent.applyAsDouble(age) : rate)
                        .toList();
                return new Series(NOW.minus(range), Duration.ofSeconds(step), values);
            }

            @Override
            public List<SeriesKey> keys(String kind, String subject) {
                return List.of();
            }
        };
        return route.current(history).failingSince();
    }

    @Test
    void findsTheStartOfTheCurrentFailure() {
        assertThat(failingSince(1, age -> age <= 200 || age > 900 ? 50 : 0)).contains(NOW.minusSeconds(200));
        assertThat(failingSince(1, age -> age <= 200 && age != 100 ? 50 : 0)).contains(NOW.minusSeconds(200));
        assertThat(failingSince(1, age -> age <= 9_000 ? 50 : 0)).contains(NOW.minusSeconds(9_000));
    }

    @Test
    void fewRequestsOrARecoveryAreNoFailure() {
        assertThat(failingSince(0.1, age -> 100)).isEmpty();
        assertThat(failingSince(1, age -> age >= 30 ? 100 : 0)).isEmpty();
        assertThat(failingSince(0, age -> Double.NaN)).isEmpty();
    }
}
