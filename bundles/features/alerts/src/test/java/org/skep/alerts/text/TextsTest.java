package org.skep.alerts.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.text.Durations;

class TextsTest {

    @Test
    void replacesUnprintableCharacters() {
        String rightToLeftOverride = Character.toString(0x202E);
        assertThat(Texts.line("a\r\nb\033[2J" + rightToLeftOverride + "c\n", 50))
                .isEqualTo("a b [2J c");
    }

    @Test
    void truncatesBetweenCodePoints() {
        String emoji = Character.toString(0x1F41D);
        assertThat(Texts.line(emoji.repeat(10), 8)).isEqualTo(emoji + emoji + "...");
    }

    @Test
    void parsesDurations() {
        assertThat(Durations.parse("--for", "1d1h30m")).isEqualTo(Duration.ofMinutes(25 * 60 + 30));
        assertThat(Durations.parse("--for", "0s")).isEqualTo(Duration.ZERO);
        for (String invalid : List.of("", "5", "-1h", "1m1", "99999999999999999999d")) {
            assertThatThrownBy(() -> Durations.parse("--for", invalid))
                    .isInstanceOf(SkepException.class)
                    .hasMessageContaining("invalid --for");
        }
    }
}
