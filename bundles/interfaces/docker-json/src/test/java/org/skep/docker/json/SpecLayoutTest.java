package org.skep.docker.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.protocol.JsonLayouts;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

class SpecLayoutTest {

    private static final JsonValue REQUEST = JsonValue.of(Map.of(
            "TaskTemplate",
            Map.of(
                    "ContainerSpec",
                    Map.of("Image", "a", "Init", false),
                    "Resources",
                    Map.of("Limits", Map.of("MemoryBytes", 64L)))));

    private static JsonValue readBack(ServiceSpec stored, ServiceSpec current) {
        Service service = Service.newBuilder()
                .setJsonLayout(SpecLayout.of(REQUEST, stored))
                .build();
        return JsonValue.of(SpecLayout.apply(
                JsonLayouts.of(service, current), ServiceTree.spec(current), /* insertDefaults= */ false));
    }

    @Test
    void returnsTheFieldsOfAnUpdate() {
        ServiceSpec.Builder before = ServiceSpec.newBuilder();
        before.getTaskBuilder().getContainerBuilder().setImage("a");
        ServiceSpec spec = ServiceTree.spec(REQUEST, before.build());

        JsonValue json = readBack(spec, spec);

        assertThat(json.at("TaskTemplate.Resources").map(JsonValue::value))
                .contains(Map.of("Limits", Map.of("MemoryBytes", 64L)));
        assertThat(json.at("TaskTemplate.ContainerSpec.Init").map(JsonValue::flag))
                .contains(false);
        assertThat(json.at("EndpointSpec")).isEmpty();
    }

    @Test
    void showsLaterChangesOfOtherClients() {
        ServiceSpec spec = ServiceTree.spec(REQUEST);
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(32);

        assertThat(readBack(spec, changed.build()).at("TaskTemplate.Resources.Reservations.MemoryBytes"))
                .isPresent();
    }
}
