package org.skep.api.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CidrTest {

    private static Cidr cidr(String text) {
        return Cidr.parse(text).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1/24, 10.0.0.1/24, 10.0.0.1/24",
        "255.255.255.255/32, 255.255.255.255/32, 255.255.255.255/32",
        "0.0.0.0/0, 0.0.0.0/0, 0.0.0.0/0",
        "FD00:0::A/64, fd00::a/64, fd00:0:0:0:0:0:0:a/64",
        "::/0, ::/0, 0:0:0:0:0:0:0:0/0",
        "2001:db8:0:0:1:0:0:1/48, 2001:db8::1:0:0:1/48, 2001:db8:0:0:1:0:0:1/48",
        "2001:0:0:1:0:0:0:1/48, 2001:0:0:1::1/48, 2001:0:0:1:0:0:0:1/48",
        "1:2:3:4:5:6:7:0/112, 1:2:3:4:5:6:7:0/112, 1:2:3:4:5:6:7:0/112",
    })
    void formatsCompressedAndExpanded(String text, String compressed, String expanded) {
        Cidr parsed = cidr(text);
        assertThat(parsed).hasToString(compressed).isEqualTo(cidr(expanded));
        assertThat(parsed.toExpandedString()).isEqualTo(expanded).startsWith(parsed.hostAddress() + "/");
        assertThat(Cidr.of(parsed.toInetAddress())).isEqualTo(parsed.asHost());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1.2.3",
                "1.2.3.4.5",
                "1.2.3.256",
                "010.2.3.4",
                "1.2..4",
                "1.2.3.4/33",
                "1.2.3.4/",
                "1.2.3.4/-1",
                "localhost",
                "fd00::/129",
                "fd00::/x",
                "fd00:::1",
                "fe80::1%1",
                "host:name/64"
            })
    void rejectsMalformedText(String text) {
        assertThat(Cidr.parse(text)).isEmpty();
        assertThat(Cidr.parseAddress(text)).isEmpty();
        assertThat(Cidr.parseIpv4(text)).isEmpty();
        assertThat(Cidr.parseIpv6(text)).isEmpty();
    }

    @Test
    void parseRequiresPrefixAndParseAddressRejectsIt() {
        assertThat(Cidr.parse("10.0.0.1")).isEmpty();
        assertThat(Cidr.parseAddress("10.0.0.1/32")).isEmpty();
        assertThat(Cidr.parseAddress("10.0.0.1")).contains(cidr("10.0.0.1/32"));
    }

    @Test
    void familyParsersDefaultThePrefixAndRejectTheOtherFamily() {
        assertThat(Cidr.parseIpv4("10.0.0.1")).contains(cidr("10.0.0.1/32"));
        assertThat(Cidr.parseIpv4("10.0.0.1/24")).contains(cidr("10.0.0.1/24"));
        assertThat(Cidr.parseIpv6("::1")).contains(cidr("::1/128"));
        assertThat(Cidr.parseIpv6("fd00::1/64")).contains(cidr("fd00::1/64"));
        assertThat(Cidr.parseIpv4("::1")).isEmpty();
        assertThat(Cidr.parseIpv4("::ffff:10.0.0.1")).isEmpty();
        assertThat(Cidr.parseIpv6("10.0.0.1/24")).isEmpty();
    }

    @Test
    void computesTheBoundsOfARange() {
        assertThat(cidr("192.0.2.77/26").network()).hasToString("192.0.2.64/26");
        assertThat(cidr("192.0.2.77/26").last())
                .isEqualTo(cidr("192.0.2.127/32").address());
        assertThat(cidr("fd00::1:2/112").network()).hasToString("fd00::1:0/112");
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.77/26, 192.0.2.64/32, true, true",
        "192.0.2.77/26, 192.0.2.127/32, true, true",
        "192.0.2.77/26, 192.0.2.128/32, false, false",
        "192.0.2.77/26, 192.0.2.77/24, false, true",
        "0.0.0.0/0, 255.255.255.255/32, true, true",
        "0.0.0.0/0, ::1/128, false, false",
        "fd00::f:fffc/126, fd00::f:fffd/128, true, true",
        "fd00::f:fffc/126, fd00::f:fffb/128, false, false",
        "fd00::f:fffc/126, fd00:1::f:fffd/128, false, false",
    })
    void comparesRanges(String range, String other, boolean contains, boolean overlaps) {
        assertThat(cidr(range).contains(cidr(other))).isEqualTo(contains);
        assertThat(cidr(range).overlaps(cidr(other))).isEqualTo(overlaps);
    }

    @Test
    void listsAddressesUpToTheEndOfTheRange() {
        assertThat(cidr("255.255.255.254/30").addresses())
                .containsExactly(cidr("255.255.255.254/32"), cidr("255.255.255.255/32"));
        assertThat(cidr("fd00::f:fffc/126").addresses()).hasSize(4).endsWith(cidr("fd00::f:ffff/128"));
    }
}
