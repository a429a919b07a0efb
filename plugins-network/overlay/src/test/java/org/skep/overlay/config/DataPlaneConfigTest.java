package org.skep.overlay.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.network.NetworkMap;
import org.skep.overlay.TwoHostSwarm;

class DataPlaneConfigTest {

    private List<String> warnings(String dataAddress) {
        TwoHostSwarm swarm = new TwoHostSwarm();
        swarm.networks.put(new NetworkMap.Host("three", "host-three", dataAddress, Map.of(), ""));
        NetworkMap map = swarm.networks.now();
        List<OverlayNetwork> overlays = map.networks().values().stream()
                .flatMap(network -> OverlayNetwork.of(network).stream())
                .toList();
        return DataPlaneConfig.of(map, overlays, Set.of(), List.of(), 53, ContainerAddresses.NONE)
                .addressWarnings();
    }

    @Test
    void warnsAboutANodeInsideTheSubnetOfANetwork() {
        assertThat(warnings("10.0.2.5")).isEmpty();
        assertThat(warnings("10.0.1.5"))
                .singleElement()
                .asString()
                .startsWith("the subnet 10.0.1.0/24 of network front contains the address of node host-three");
    }

    @Test
    void warnsAboutANodeWithoutAnIpv4Address() {
        assertThat(warnings("")).isEmpty();
        assertThat(warnings("2001:db8::3")).singleElement().asString().contains("host-three", "is not IPv4");
    }
}
