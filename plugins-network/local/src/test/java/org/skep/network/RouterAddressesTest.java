package org.skep.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouterAddressesTest {
    private final RouterAddresses routers = new RouterAddresses(
            List.of("Iface\tDestination\tGateway", "eth0\t00000000\tFE01A8C0", "eth0\t0001A8C0\t00000000"));

    @Test
    void reservesTheRouterOfTheHostAndTheFirstAddress() {
        assertThat(routers.addTo(Map.of("Subnet", "192.168.1.0/24")).values())
                .containsExactly("192.168.1.1", "192.168.1.254");
        assertThat(routers.addTo(Map.of("Subnet", "10.0.0.0/24", "Gateway", "")).values())
                .containsExactly("10.0.0.1");
    }

    @Test
    void reservesNoAddressTwice() {
        assertThat(routers.addTo(Map.of("Subnet", "192.168.1.0/24", "Gateway", "192.168.1.254")))
                .isEmpty();
        assertThat(routers.addTo(Map.of(
                        "Subnet",
                        "192.168.1.0/24",
                        "Gateway",
                        "192.168.1.1",
                        "AuxiliaryAddresses",
                        Map.of("mine", "192.168.1.254"))))
                .containsOnlyKeys("mine");
    }
}
