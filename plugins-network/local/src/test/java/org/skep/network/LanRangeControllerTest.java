package org.skep.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.network.LanRange;
import org.skep.network.LanRangeController.Report;
import org.skep.network.LanRangeGrants.Refusal;

class LanRangeControllerTest {

    private static final String RANGE = "192.0.2.16/28";

    private Map<String, LanRangeGrants> stored = Map.of();

    private static Report report(String node, String... cidrs) {
        return new Report(
                node,
                node,
                Optional.of(
                        Stream.of(cidrs).map(cidr -> new LanRange(node, cidr)).toList()));
    }

    /** Returns the nodes that have a refused range. */
    private List<String> decide(Report... reports) {
        stored = LanRangeController.decide(List.of(reports), stored);
        return stored.values().stream()
                .filter(grants -> !grants.refused().isEmpty())
                .map(LanRangeGrants::hostname)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.16/28, 192.0.2.16/28, 1",
        "192.0.2.16/28, 192.0.2.0/24, 1",
        "192.0.2.0/24, 192.0.2.20/30, 1",
        "2001:db8::/64, 2001:db8::100/120, 1",
        "192.0.2.16/28, 192.0.2.32/28, 0",
        "192.0.2.16/28, 2001:db8::/64, 0"
    })
    void refusesOneOfTwoOverlappingRanges(String first, String second, int refused) {
        assertThat(decide(report("a", first), report("b", second))).hasSize(refused);
    }

    @Test
    void nodeKeepsItsRangeDuringARestart() {
        decide(report("a"), report("b", RANGE));

        assertThat(decide(report("a", RANGE), report("b", RANGE))).containsExactly("a");
        decide(report("a", RANGE), new Report("b", "b", Optional.empty()));
        assertThat(stored.get("a").refused()).containsExactly(new Refusal(new LanRange("a", RANGE), "b", RANGE));
    }

    @Test
    void rangeIsFreeAfterItsNetworkOrItsNodeIsRemoved() {
        decide(report("a", RANGE));

        assertThat(decide(report("a"), report("b", RANGE))).isEmpty();
        assertThat(decide(report("a", RANGE))).isEmpty();
        decide(report("a"));
        assertThat(stored).isEmpty();
    }
}
