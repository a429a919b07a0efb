package org.skep.itests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.skep.api.node.NodeConfig;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** The volume driver of {@link FaultyPlugin}, which runs in the daemon. The property {@code fault} selects the defect. */
public final class FaultyDriver implements VolumeDriver {

    private final Path root;

    public FaultyDriver(Map<String, Object> properties, NodeConfig node) throws IOException, InterruptedException {
        root = node.stateDir().resolve("faulty");
        Path override = node.stateDir().resolve("fault");
        Object fault = properties.get("fault").equals("from a file") && Files.exists(override)
                ? Files.readString(override)
                : properties.get("fault");
        if (fault.equals("throws") || fault.equals("throws on " + node.hostname())) {
            throw new IOException("no licence file");
        } else if (fault.equals("blocks")) {
            new Semaphore(0).acquire();
        } else if (fault.equals("ignores interrupts")) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    @Override
    public void validate(Map<String, String> options) {}

    @Override
    public Path mount(VolumeDescription volume, String taskId) {
        if (volume.name().equals("unmountable")) {
            throw new IllegalStateException("a defect");
        }
        try {
            return Files.createDirectories(root.resolve(volume.name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {}

    @Override
    public void remove(VolumeDescription volume) {}
}
