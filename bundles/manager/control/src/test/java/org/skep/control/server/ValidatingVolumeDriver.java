package org.skep.control.server;

import java.nio.file.Path;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** A driver that rejects the option {@code bad}. Only {@code validate} may be called. */
public final class ValidatingVolumeDriver implements VolumeDriver {
    @Override
    public void validate(Map<String, String> options) {
        if (options.containsKey("bad")) {
            throw SkepException.user("INVALID_OPTION", "unknown option bad", "");
        }
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) {
        throw new AssertionError("control must not mount");
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        throw new AssertionError("control must not unmount");
    }

    @Override
    public void remove(VolumeDescription volume) {
        throw new AssertionError("control must not remove");
    }

    public static void bind(ManagerFixture manager) {
        manager.drivers.bindVolume(new ValidatingVolumeDriver(), Map.of("skep.driver", "local"));
    }
}
