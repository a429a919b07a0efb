package org.skep.protocol.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValuesTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "10s, 10000000000",
        "1m30s, 90000000000",
        "1h, 3600000000000",
        "1.5s, 1500000000",
        "250ms, 250000000",
        "3us, 3000",
        "7ns, 7",
        ".5s, 500000000"
    })
    void readsDurations(String text, long nanos) {
        assertThat(GoDuration.parse(text)).isEqualTo(Duration.ofNanos(nanos));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10", "s", "-5s", "5 s", "1w", "99999999999999h", "1h-5m", "\u0000", "1e9s"})
    void refusesOtherDurations(String text) {
        assertThatThrownBy(() -> GoDuration.parse(text))
                .isInstanceOf(ValueException.class)
                .hasMessageContaining("is not a duration")
                .message()
                .doesNotContain("\n");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0s",
        "10000000000, 10s",
        "90000000000, 1m30s",
        "3600000000000, 1h0m0s",
        "250000000, 250ms",
        "1500000000, 1.5s",
        "1500, 1.5µs",
        "7, 7ns"
    })
    void printsDurations(long nanos, String text) {
        assertThat(GoDuration.print(Duration.ofNanos(nanos))).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1",
        "1b, 1",
        "4k, 4096",
        "512m, 536870912",
        "1.5g, 1610612736",
        "64KiB, 65536",
        "2GB, 2147483648",
        "1t, 1099511627776"
    })
    void readsSizes(String text, long bytes) {
        assertThat(ByteSize.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "m", "12x", "1..5g", "99999999999999999999", "9999999999999p", "1,5g"})
    void refusesOtherSizes(String text) {
        assertThatThrownBy(() -> ByteSize.parse(text)).hasMessageContaining("is not a size");
    }

    @ParameterizedTest
    @CsvSource({"512, 512B", "4194304, 4MiB", "2097152000, 1.953GiB", "1610612736, 1.5GiB"})
    void printsSizes(long bytes, String text) {
        assertThat(ByteSize.print(bytes)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"1, 1000000000", "0.5, 500000000", ".25, 250000000", "0.000000001, 1"})
    void readsCpus(String text, long nano) {
        assertThat(Cpus.parseNano(text)).isEqualTo(nano);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "one", "1e3", "0.0000000001", "9999999999999", "."})
    void refusesOtherCpus(String text) {
        assertThatThrownBy(() -> Cpus.parseNano(text)).hasMessageContaining("is not a number of CPUs");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "sh -c 'echo hi'|sh;-c;echo hi",
                "a \"b c\"  d|a;b c;d",
                "a\\ b|a b",
                "\"a \\\"b\\\" $x\"|a \"b\" $x",
                "\"a \\$x \\d\"|a $x \\d",
                "a''b|ab",
                "'' x|;x"
            })
    void splitsCommands(String text, String words) {
        assertThat(ShellWords.split(text).stream().collect(Collectors.joining(";")))
                .isEqualTo(words);
    }

    @Test
    void refusesOpenQuotes() {
        assertThatThrownBy(() -> ShellWords.split("sh -c 'x")).hasMessageContaining("a quote is not closed");
    }

    @ParameterizedTest
    @CsvSource({"net_admin, CAP_NET_ADMIN", "CAP_CHOWN, CAP_CHOWN", "all, ALL"})
    void completesCapabilities(String text, String capability) {
        assertThat(Capabilities.parse(text)).isEqualTo(capability);
    }
}
