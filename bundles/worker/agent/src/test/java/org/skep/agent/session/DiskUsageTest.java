package org.skep.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUsageTest {

    private OptionalInt measured = OptionalInt.empty();
    private final DiskUsage usage = new DiskUsage(() -> measured);

    private int reportFor(int percent) {
        measured = OptionalInt.of(percent);
        return usage.percent().orElseThrow();
    }

    @Test
    void reportsHigherStepImmediately() {
        assertThat(reportFor(84)).isEqualTo(80);
        assertThat(reportFor(85)).isEqualTo(85);
        assertThat(reportFor(100)).isEqualTo(100);
    }

    @Test
    void ignoresSmallDecrease() {
        assertThat(reportFor(85)).isEqualTo(85);
        assertThat(reportFor(83)).isEqualTo(85);
        assertThat(reportFor(82)).isEqualTo(80);
    }

    @Test
    void keepsLastValueIfMeasurementFails() {
        reportFor(90);
        measured = OptionalInt.empty();
        assertThat(usage.percent()).hasValue(90);
    }

    @Test
    void measuresOnlyExistingDirectory(@TempDir Path directory) {
        assertThat(DiskUsage.of(() -> Stream.of(directory)).percent().orElseThrow())
                .isBetween(0, 100);
        assertThat(DiskUsage.of(() -> Stream.of(directory.resolve("missing"))).percent())
                .isEmpty();
    }
}
