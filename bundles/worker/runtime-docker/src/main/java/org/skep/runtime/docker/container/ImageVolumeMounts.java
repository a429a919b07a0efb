package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageVolumeOptions;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskMount;
import org.skep.runtime.docker.client.EngineGateway;

/**
 * The mounts that replace the new volumes which the engine creates for an image's {@code VOLUME}: the replica's existing
 * volumes, and directories of the task's sources. The engine cannot omit such a volume, or change the mounts of a
 * container, so the container is created again with these mounts.
 */
final class ImageVolumeMounts {

    private final TaskDescription task;
    private final ImageVolumeOptions options;
    private final EngineGateway engine;
    private final ImageProbe probe;

    // By target.
    private final Map<String, TaskMount> sources = new HashMap<>();
    private final Map<String, TaskMount> nested = new TreeMap<>();
    private final Map<String, String> inherited = new TreeMap<>();

    ImageVolumeMounts(TaskDescription task, ImageVolumeOptions options, EngineGateway engine, ImageProbe probe) {
        this.task = task;
        this.options = options;
        this.engine = engine;
        this.probe = probe;
        task.container().mounts().forEach(mount -> sources.put(ContainerVolumes.normalize(mount.target()), mount));
        sources.keySet().retainAll(options.sourceTargets());
    }

    /** Whether a container can lack a mount. Otherwise the container need not be inspected. */
    boolean mayApply() {
        return !options.inherited().isEmpty() || !sources.isEmpty();
    }

    /**
     * Adds the mounts that a container lacks.
     *
     * @return whether a mount was added
     */
    boolean addMissing(ContainerVolumes container) throws InterruptedException {
        int before = nested.size() + inherited.size();
        for (String target : container.imageTargets()) {
            if (options.inherited().containsKey(target)) {
                inherited.put(target, options.inherited().get(target));
            } else {
                Path parent = nearestMount(container, Path.of(target));
                Optional<TaskMount> mount = sources.containsKey(parent.toString())
                        ? inSource(container, parent, Path.of(target))
                        : Optional.empty();
                if (mount.isPresent()) {
                    nested.put(target, mount.get());
                } else {
                    requireNoHiddenFiles(container, parent, Path.of(target));
                }
            }
        }
        sources.putAll(nested);
        return nested.size() + inherited.size() > before;
    }

    void addTo(ObjectNode hostConfig) {
        nested.values().forEach(mount -> new MountMapper(mount).addTo(hostConfig));
        inherited.forEach((target, name) -> hostConfig
                .withArrayProperty("Mounts")
                .addObject()
                .put("Type", "volume")
                .put("Source", name)
                .put("Target", target));
    }

    private static Path nearestMount(ContainerVolumes container, Path target) {
        Path parent = Objects.requireNonNullElse(target.getParent(), target);
        while (parent.getParent() != null && !container.targets().contains(parent.toString())) {
            parent = parent.getParent();
        }
        return parent;
    }

    private void requireNoHiddenFiles(ContainerVolumes container, Path parent, Path target)
            throws InterruptedException {
        // Below files that no task writes, an image's volume hides no data.
        Optional<TaskMount> used = task.container().mounts().stream()
                .filter(mount -> ContainerVolumes.normalize(mount.target()).equals(parent.toString())
                        && options.usedTargets().contains(parent.toString()))
                .filter(mount ->
                        sources.containsKey(parent.toString()) || mount.volume().isPresent() && !mount.readOnly())
                .findFirst();
        if (used.isPresent()
                && !options.usedVolumes().contains(target.toString())
                && probe.sourceHasFiles(task, container.imageId(), used.get(), parent.relativize(target))) {
            throw SkepException.state(
                    "VOLUME_HIDES_FILES",
                    "the image's new VOLUME " + target + " would hide the files that the mount at " + parent
                            + " has there",
                    "to keep those files, mount their directory at " + target
                            + "; to get the image's files, mount an anonymous volume there");
        }
    }

    /** While the returned directory is empty, the engine gives it the owner and the mode that it has in the image. */
    private Optional<TaskMount> inSource(ContainerVolumes container, Path parent, Path target)
            throws InterruptedException {
        TaskMount source = sources.get(parent.toString());
        if (staysAnonymous(container, target.toString())
                || !probe.createMountPoint(task, container.imageId(), source, target)) {
            return Optional.empty();
        }
        Path path = Path.of(source.source()).resolve(parent.relativize(target));
        if (source.volume().isEmpty()) {
            return Optional.of(bind(path, target, source.readOnly()));
        }
        if (engine.supportsApi(EngineVolumes.SUBPATH_API)) {
            return Optional.of(TaskMount.of(
                    source.volume().get(),
                    path.toString(),
                    target.toString(),
                    source.readOnly(),
                    /* populate= */ !source.readOnly()));
        }
        JsonNode volume = engine.call(
                client -> engine.raw().get("/volumes/" + source.volume().get().name(), Map.of()));
        return EngineVolumes.stored(volume)
                .directory()
                .map(directory -> bind(directory.resolve(path), target, source.readOnly()));
    }

    /** The source's files do not count: they may be data, or only a copy of an earlier image's files. */
    private boolean staysAnonymous(ContainerVolumes container, String target) throws InterruptedException {
        return !options.nestedTargets().contains(target) && probe.hasFiles(task, container.imageId(), target);
    }

    static TaskMount bind(Path directory, Path target, boolean readOnly) {
        return new TaskMount(
                TaskMount.Type.BIND,
                directory.toString(),
                target.toString(),
                readOnly,
                TaskMount.Propagation.RPRIVATE,
                0,
                0,
                /* populate= */ !readOnly);
    }
}
