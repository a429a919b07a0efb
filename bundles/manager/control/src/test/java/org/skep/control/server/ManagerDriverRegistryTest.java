package org.skep.control.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.volume.VolumeDriver;

class ManagerDriverRegistryTest {

    @Test
    void usesADriverOnlyWhileNoOtherHasItsName() {
        ManagerDriverRegistry drivers = new ManagerDriverRegistry();
        VolumeDriver first = new ValidatingVolumeDriver();
        VolumeDriver fork = new ValidatingVolumeDriver();
        drivers.bindVolume(fork, Map.of("skep.driver", "dir", "service.bundleid", 2L));
        drivers.bindVolume(first, Map.of("skep.driver", "dir", "service.bundleid", 1L));
        assertThatThrownBy(() -> drivers.volume("dir")).hasMessageContaining("no volume driver");

        drivers.unbindVolume(fork);

        assertThat(drivers.volume("dir")).isSameAs(first);
    }
}
