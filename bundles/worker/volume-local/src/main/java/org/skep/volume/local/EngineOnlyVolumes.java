package org.skep.volume.local;

import java.nio.file.Path;
import java.util.Map;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** Volumes of the types that only a container engine mounts, such as {@code cifs} and {@code ext4}. */
final class EngineOnlyVolumes implements VolumeDriver {
    @Override
    public void validate(Map<String, String> values) {
        LocalOptions options = LocalOptions.of(values);
        if (options.device().isEmpty()) {
            throw LocalOptions.invalid(
                    "type",
                    options.type(),
                    "use nfs, tmpfs or none, or add the option device for a type that the Docker Engine mounts");
        }
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) {
        throw LocalOptions.invalid(
                "type",
                LocalOptions.of(volume.options()).type(),
                "this type requires the runtime docker; mount the device on the host, and use type=none with o=bind");
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        // This driver has mounted nothing.
    }

    @Override
    public void remove(VolumeDescription volume) {
        // This driver has created nothing.
    }
}
