package org.skep.agent;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.SkepException;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** A fake volume driver that records which tasks mounted which volumes. */
final class FakeVolumes implements VolumeDriver {

    final Set<String> mounted = ConcurrentHashMap.newKeySet();
    final Set<String> removed = ConcurrentHashMap.newKeySet();
    volatile Path root = Path.of("/volumes");
    volatile Optional<SkepException> failure = Optional.empty();

    /** Runs during {@code mount}, and may block. */
    volatile Runnable onMount = () -> {};

    /** Runs during {@code unmount}, and may block. */
    volatile Runnable onUnmount = () -> {};

    @Override
    public void validate(Map<String, String> options) {}

    @Override
    public Path mount(VolumeDescription volume, String taskId) {
        onMount.run();
        failure.ifPresent(reason -> {
            throw reason;
        });
        mounted.add(volume.name() + "@" + taskId);
        return root.resolve(volume.name());
    }

    @Override
    public Optional<Path> find(VolumeDescription volume) {
        return Optional.of(root.resolve(volume.name())).filter(Files::isDirectory);
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        onUnmount.run();
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        mounted.remove(volume.name() + "@" + taskId);
    }

    @Override
    public void remove(VolumeDescription volume) {
        removed.add(volume.name());
    }
}
