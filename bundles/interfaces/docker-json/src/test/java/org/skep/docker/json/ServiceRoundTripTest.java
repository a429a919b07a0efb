package org.skep.docker.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.template.Json;

/**
 * Tests that every field of a service spec survives a JSON round trip. Fails if a new protobuf field has no JSON
 * mapping.
 */
class ServiceRoundTripTest {

    /** Fields that clients cannot set. */
    private static final Set<String> UNUSED = Set.of(
            "Annotations.indices",
            "Annotations.task_ports",
            "TaskSpec.attachment",
            "TaskSpec.generic",
            "TaskSpec.resource_references",
            "Privileges.credential_spec",
            "ConfigReference.runtime");

    /** Clients never see or send this field, because registry credentials are in a header. */
    private static final String PULL_OPTIONS = "ContainerSpec.pull_options";

    private static RandomMessages any(long seed, String... also) {
        return new RandomMessages(
                seed, Stream.concat(UNUSED.stream(), Stream.of(also)).collect(Collectors.toSet()));
    }

    /** Returns the spec as a client receives it. */
    private static JsonValue spec(Object object) {
        return JsonReader.read(Json.compact(object).getBytes(StandardCharsets.UTF_8))
                .get("Spec")
                .orElseThrow();
    }

    private static Service service(ServiceSpec spec) {
        return Service.newBuilder().setSpec(spec).build();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void everyFieldSurvivesRoundTrip(long seed) {
        ServiceSpec.Builder any = any(seed, PULL_OPTIONS).generate(ServiceSpec.getDefaultInstance()).toBuilder();
        // Generic resources can only be reserved.
        any.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().clearGeneric();
        any.getTaskBuilder()
                .getPreStartBuilderList()
                .forEach(step -> step.getOverridesBuilder()
                        .getResourcesBuilder()
                        .getLimitsBuilder()
                        .clearGeneric());
        ServiceSpec spec = any.build();

        ServiceSpec back = ServiceTree.spec(spec(ServiceTree.of(service(spec))));

        assertThat(RandomMessages.differences(spec, back)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void unchangedUpdateKeepsEveryField(long seed) {
        for (ServiceSpec present : List.of(
                any(seed).generate(ServiceSpec.getDefaultInstance()), sparse(), ServiceSpec.getDefaultInstance())) {
            assertThat(ServiceTree.spec(spec(ServiceTree.of(service(present))), present))
                    .isEqualTo(present);
            assertThat(ServiceTree.spec(spec(ServiceTree.withDefaults(service(present))), present))
                    .isEqualTo(present);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void updateKeepsUnchangedFields(long seed) {
        ServiceSpec present = any(seed).generate(ServiceSpec.getDefaultInstance());
        for (ServiceSpec before : List.of(present, sparse())) {
            assertChanges(before, spec -> spec.getAnnotationsBuilder().putLabels("new", "label"));
            assertChanges(before, spec -> spec.getTaskBuilder().clearPlacement());
            assertChanges(
                    before,
                    spec -> spec.getTaskBuilder()
                            .getContainerBuilder()
                            .clearArgs()
                            .addArgs("new"));
        }
    }

    private static void assertChanges(ServiceSpec before, Consumer<ServiceSpec.Builder> change) {
        ServiceSpec.Builder after = before.toBuilder();
        change.accept(after);
        assertThat(ServiceTree.spec(spec(ServiceTree.of(service(after.build()))), before))
                .isEqualTo(after.build());
    }

    /** Returns a spec with empty nested messages, which JSON cannot distinguish from absent ones. */
    private static ServiceSpec sparse() {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getEndpointBuilder();
        spec.getReplicatedBuilder();
        spec.getUpdateBuilder().getDelayBuilder();
        spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder();
        spec.getTaskBuilder().getContainerBuilder().getHealthcheckBuilder().getIntervalBuilder();
        spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().getVolumeOptionsBuilder();
        return spec.build();
    }
}
