package org.skep.itests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrendTest {

    private final Trend trend = new Trend(2, 0);
    private final Random random = new Random(1);

    @Test
    void steadyGrowthIsALeak() {
        assertThat(trend.keepsGrowing(series(n -> 100 + n))).isTrue();
        assertThat(trend.keepsGrowing(series(n -> 100 + n / 5))).isTrue();
        assertThat(trend.keepsGrowing(series(n -> n).subList(0, Trend.MIN_SAMPLES)))
                .isTrue();
    }

    @Test
    void flatAndFallingSeriesAreNoLeak() {
        assertThat(trend.keepsGrowing(series(n -> 100))).isFalse();
        assertThat(trend.keepsGrowing(series(n -> 100 - n))).isFalse();
    }

    @Test
    void noiseNeitherCausesNorHidesALeak() {
        assertThat(trend.keepsGrowing(series(n -> 100 + random.nextInt(20)))).isFalse();
        assertThat(trend.keepsGrowing(series(n -> 100 + n + random.nextInt(20))))
                .isTrue();
    }

    @Test
    void sawToothIsALeakOnlyIfItsMinimumRises() {
        assertThat(trend.keepsGrowing(series(n -> 100 + n % 13 * 50))).isFalse();
        assertThat(trend.keepsGrowing(series(n -> 100 + n % 13 * 50 + n))).isTrue();
    }

    @Test
    void growthThatEndsIsNoLeak() {
        assertThat(trend.keepsGrowing(series(n -> Math.min(n, 20)))).isFalse();
        assertThat(trend.keepsGrowing(series(n -> n < 35 ? 100 : 200))).isFalse();
    }

    @Test
    void growthWithinTheToleranceIsNoLeak() {
        assertThat(trend.keepsGrowing(series(n -> n / 10))).isFalse();
    }

    @Test
    void growthIsALeakOnlyBeyondTheRetention() {
        assertThat(new Trend(2, 60).keepsGrowing(series(n -> n))).isFalse();
        assertThat(new Trend(2, 30).keepsGrowing(series(n -> n))).isTrue();
    }

    @Test
    void shortSeriesHasNoVerdict() {
        List<Long> series = series(n -> 100).subList(0, Trend.MIN_SAMPLES - 1);
        assertThatIllegalArgumentException().isThrownBy(() -> trend.keepsGrowing(series));
    }

    private static List<Long> series(LongUnaryOperator value) {
        return LongStream.range(0, 60).map(value).boxed().toList();
    }
}
