package org.skep.volume.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/**
 * Volumes without options, which are stored in the directory {@code NAME/_data}. Each node has its own copy, and keeps
 * the data until the volume is removed.
 */
final class DirectoryVolumes implements VolumeDriver {

    /** Names are used as directory names, so they must not allow path traversal. */
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]*");

    private static final String DATA = "_data";

    private final Path root;

    DirectoryVolumes(Path root) {
        this.root = root;
    }

    @Override
    public void validate(Map<String, String> options) {
        // These volumes have no options.
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) {
        Path data = directory(volume).resolve(DATA);
        try {
            return Files.createDirectories(data);
        } catch (IOException e) {
            throw SkepException.resource(
                    "VOLUME_FAILED",
                    "cannot create volume '" + volume.name() + "' in " + data + ": " + IoReasons.of(e),
                    "",
                    e);
        }
    }

    @Override
    public Optional<Path> find(VolumeDescription volume) {
        return Optional.of(directory(volume).resolve(DATA)).filter(Files::isDirectory);
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        // Keep the directory for the next task.
    }

    @Override
    public void remove(VolumeDescription volume) {
        Path directory = directory(volume);
        try {
            DirectoryTree.delete(directory);
        } catch (IOException e) {
            throw SkepException.resource(
                    "VOLUME_FAILED",
                    "cannot remove volume '" + volume.name() + "' from " + directory + ": " + IoReasons.of(e),
                    "",
                    e);
        }
    }

    private Path directory(VolumeDescription volume) {
        if (!NAME.matcher(volume.name()).matches()) {
            throw SkepException.user(
                    "VOLUME_NAME_INVALID",
                    "invalid volume name '" + volume.name() + "'",
                    "letters, digits, '_', '.' and '-', beginning with a letter or digit");
        }
        return root.resolve(volume.name());
    }
}
