package org.example.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.node.NodeConfig;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** Keeps each volume in a directory on the node. Set LOCAL_DATA to false if all nodes reach the same storage. */
@Component(property = {"skep.driver=PLUGIN_NAME", VolumeDriver.LOCAL_DATA + "=true"})
public final class DirectoryDriver implements VolumeDriver {

    private final Path root;

    @Activate
    public DirectoryDriver(@Reference NodeConfig node) {
        this(node.stateDir().resolve("PLUGIN_NAME-volumes"));
    }

    DirectoryDriver(Path root) {
        this.root = root;
    }

    @Override
    public void validate(Map<String, String> options) {
        if (!options.isEmpty()) {
            throw SkepException.user(
                    "OPTION_UNKNOWN", "the driver PLUGIN_NAME has no options " + options.keySet(), "omit the options");
        }
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) {
        try {
            return Files.createDirectories(directory(volume));
        } catch (IOException e) {
            throw failure("mount", volume, e);
        }
    }

    @Override
    public Optional<Path> find(VolumeDescription volume) {
        return Optional.of(directory(volume)).filter(Files::isDirectory);
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        // A directory holds no resources, and the data must stay.
    }

    @Override
    public void remove(VolumeDescription volume) {
        try {
            DirectoryTree.delete(directory(volume));
        } catch (IOException e) {
            throw failure("remove", volume, e);
        }
    }

    private Path directory(VolumeDescription volume) {
        Path directory = root.resolve(volume.name()).normalize();
        if (!root.equals(directory.getParent())) {
            throw SkepException.user("INVALID_NAME", "invalid volume name " + volume.name(), "use a plain file name");
        }
        return directory;
    }

    private static SkepException failure(String operation, VolumeDescription volume, IOException cause) {
        return SkepException.resource(
                "VOLUME_FAILED", "cannot " + operation + " volume " + volume.name() + ": " + cause, "", cause);
    }
}
