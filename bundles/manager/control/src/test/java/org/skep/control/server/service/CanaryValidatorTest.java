package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.CheckedUpdates;
import org.skep.store.View;

class CanaryValidatorTest {
    private final View view = ManagerFixture.leading().store.view();
    private final ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder();

    @BeforeEach
    void requestCanary() {
        spec.getAnnotationsBuilder().putLabels(CheckedUpdates.CANARY_LABEL, "1");
    }

    @Test
    void refusesFixedAddress() {
        spec.getTaskBuilder().addNetworksBuilder().addAddresses("10.0.0.5");
        ManagerFixture.assertRefused(
                "INVALID_UPDATE_CONFIG", "fixed address 10.0.0.5", () -> CanaryValidator.check(spec.build(), view));
    }

    @Test
    void acceptsReadOnlyAndSharedVolumes() {
        Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data");
        spec.getTaskBuilder().getContainerBuilder().addMounts(mount.clone().setReadonly(true));
        mount.getVolumeOptionsBuilder().getDriverConfigBuilder().setName("nfs");
        spec.getTaskBuilder().getContainerBuilder().addMounts(mount);
        assertThatCode(() -> CanaryValidator.check(spec.build(), view)).doesNotThrowAnyException();
    }
}
