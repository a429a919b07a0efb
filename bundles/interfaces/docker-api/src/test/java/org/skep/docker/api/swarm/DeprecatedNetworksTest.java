package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.ServiceSpec;

class DeprecatedNetworksTest {

    private static List<Map<String, String>> networks(String target) {
        return target.equals("none") ? List.of() : List.of(Map.of("Target", target));
    }

    @ParameterizedTest
    @CsvSource({
        "back, front, true",
        "back, other, true",
        "front, front, false",
        "front, back, false",
        "back, back, false",
        "back, none, false",
        "none, back, false"
    })
    void warnsOfIgnoredNetworks(String deprecated, String ofTasks, boolean warned) {
        ServiceSpec.Builder current = ServiceSpec.newBuilder();
        current.getTaskBuilder().addNetworksBuilder().setTarget("front");
        JsonValue request = JsonValue.of(
                Map.of("Networks", networks(deprecated), "TaskTemplate", Map.of("Networks", networks(ofTasks))));

        assertThat(DeprecatedNetworks.warnings(request, current.build()).isPresent())
                .isEqualTo(warned);
    }
}
