package org.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("deprecation")
class CidrTest {

    @Test
    void delegatesToTheApiType() {
        Cidr range = Cidr.parse("10.0.0.7/24").orElseThrow();
        Cidr last = Cidr.parseAddress("10.0.0.255").orElseThrow();
        assertThat(range.network()).hasToString("10.0.0.0/24");
        assertThat(range.last()).isEqualTo(last.address());
        assertThat(range.contains(last)).isTrue();
        assertThat(last.contains(range)).isFalse();
        assertThat(last.overlaps(range)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1/24, 10.0.0.1/24",
        "fd00:0:0:0:0:0:0:1/64, fd00::1/64",
        "0:0:0:0:0:0:0:0/0, ::/0",
        "2001:db8:0:0:1:0:0:1/48, 2001:db8::1:0:0:1/48",
        "2001:0:0:1:0:0:0:1/48, 2001:0:0:1::1/48",
        "1:2:3:4:5:6:7:0/112, 1:2:3:4:5:6:7:0/112",
    })
    void isWrittenAsUsual(String text, String usual) {
        assertThat(Cidr.parse(text)).map(Cidr::toString).contains(usual);
    }
}
