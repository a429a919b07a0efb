package org.skep.control.server.validation;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.function.Consumer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.provider.Arguments;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.Placement;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.ServiceSpec;

/**
 * Builds test cases for invalid specifications: a description, the error code, part of the message, and the invalid
 * change.
 */
final class InvalidSpecCases {

    private InvalidSpecCases() {}

    static Arguments bad(String what, String code, String fragment, Consumer<ServiceSpec.Builder> change) {
        return arguments(code, fragment, Named.of(what, change));
    }

    static void assertRefused(String code, String fragment, Consumer<ServiceSpec.Builder> change) {
        ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder();
        change.accept(spec);

        ManagerFixture.assertRefused(code, fragment, () -> ServiceValidator.check(spec.build()));
    }

    static ContainerSpec.Builder container(ServiceSpec.Builder spec) {
        return spec.getTaskBuilder().getContainerBuilder();
    }

    static ResourceRequirements.Builder resources(ServiceSpec.Builder spec) {
        return spec.getTaskBuilder().getResourcesBuilder();
    }

    static Placement.Builder placement(ServiceSpec.Builder spec) {
        return spec.getTaskBuilder().getPlacementBuilder();
    }

    static void port(ServiceSpec.Builder spec, int published, int target) {
        spec.getEndpointBuilder()
                .addPorts(PortConfig.newBuilder()
                        .setPublishMode(PortConfig.PublishMode.HOST)
                        .setPublishedPort(published)
                        .setTargetPort(target));
    }

    static Mount.Builder volume(String source, String target) {
        return Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(source).setTarget(target);
    }
}
