package org.skep.volume.local;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/**
 * Volumes with {@code type=none,o=bind}, which refer to an existing directory on each node. The directory is never
 * deleted.
 */
final class BindVolumes implements VolumeDriver {

    private static final Set<String> BIND_OPTIONS = Set.of("bind", "rbind");

    @Override
    public void validate(Map<String, String> options) {
        directory(options);
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) {
        Path directory = directory(volume.options());
        if (!Files.isDirectory(directory)) {
            throw SkepException.state(
                    "VOLUME_FAILED",
                    "cannot mount volume '" + volume.name() + "': this node has no directory " + directory,
                    "create the directory, or constrain the service to nodes that have it");
        }
        return directory;
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        // Nothing to unmount: the runtime binds the directory itself.
    }

    @Override
    public void remove(VolumeDescription volume) {
        // Nothing to delete: this driver did not create the directory.
    }

    private static Path directory(Map<String, String> values) {
        LocalOptions options = LocalOptions.of(values);
        if (options.options().stream().noneMatch(BIND_OPTIONS::contains)) {
            throw LocalOptions.invalid("o", String.join(",", options.options()), "type=none requires o=bind");
        }
        for (String option : options.options()) {
            if (!BIND_OPTIONS.contains(option) && !option.equals("rw")) {
                throw LocalOptions.invalid(
                        "o",
                        option,
                        "type=none requires o=bind; for read-only access, add readonly to the service's --mount");
            }
        }
        String device = options.device();
        if (!device.startsWith("/") || device.indexOf('\0') >= 0) {
            throw LocalOptions.invalid("device", device, "o=bind requires the absolute path of a directory");
        }
        return Path.of(device).normalize();
    }
}
