package org.skep.overlay.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.api.network.Cidr;

class MacAddressesTest {

    @Test
    void convertsBetweenIpv4AndMacAddresses() {
        Cidr address = Cidr.parse("192.0.2.77/26").orElseThrow();
        assertThat(MacAddresses.of(address)).isEqualTo("02:42:c0:00:02:4d");
        assertThat(MacAddresses.toIpv4("02:42:c0:00:02:4d")).contains(address.asHost());
        assertThat(MacAddresses.toIpv4("9e:11:22:33:44:55")).isEmpty();
    }
}
