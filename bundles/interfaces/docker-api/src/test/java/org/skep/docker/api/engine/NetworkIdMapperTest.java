package org.skep.docker.api.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkIdMapperTest {

    private final NetworkIdMapper mapper = new NetworkIdMapper(Map.of(), Map.of(), "ingress");

    @Test
    void renamesIngressOnlyInNetworkFilters() {
        String filters = "{\"name\":[\"ingress\"],\"network\":{\"%s\":true}}";

        assertThat(mapper.toEngineQuery(
                        "all=1&filters=" + URLEncoder.encode(filters.formatted("ingress"), StandardCharsets.UTF_8)))
                .isEqualTo(
                        "all=1&filters=" + URLEncoder.encode(filters.formatted("0-ingress"), StandardCharsets.UTF_8));
    }

    @Test
    void renamesIngressOnlyInNetworksOfContainers() {
        String container = "{\"Cmd\":[\"0-ingress\"],\"Networks\":{\"%s\":{}}}";

        assertThat(mapper.toSwarmIds(container.formatted("0-ingress").getBytes(StandardCharsets.UTF_8)))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(container.formatted("ingress"));
    }
}
