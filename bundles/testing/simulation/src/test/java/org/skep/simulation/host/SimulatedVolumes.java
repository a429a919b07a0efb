package org.skep.simulation.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.file.DirectoryTree;
import org.skep.api.runtime.PathIdentity;
import org.skep.api.runtime.PathStatus;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.runtime.SharedPaths;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.volume.OldCopyStep;

/** The volumes of a {@link SimulatedEngine}. Each has a real directory, which the agent inspects and marks. */
public final class SimulatedVolumes implements RuntimeVolumes {
    /** The names of the volumes that Skep did not create. */
    public final Set<String> external = new HashSet<>();
    /** The names of the volumes that a plug-in of the engine keeps on shared storage. */
    public final Set<String> ofPlugin = new HashSet<>();
    /** The snapshots that a restore has downloaded and not cleaned up, by the volume's name. */
    public final Map<String, Data> downloaded = new HashMap<>();

    private final Map<String, Data> contents = new HashMap<>();
    private final Host host;
    private final Path root;

    SimulatedVolumes(Host host, Path root) {
        this.host = host;
        this.root = root;
    }

    public Optional<Data> read(String name) {
        return Optional.ofNullable(contents.get(name));
    }

    public List<Data> all() {
        return List.copyOf(contents.values());
    }

    /** Creates a missing volume, as the start of a container does. */
    public Data open(String name) {
        if (!contents.containsKey(name)) {
            write(name, Data.empty());
        }
        return contents.get(name);
    }

    public void write(String name, Data data) {
        contents.put(name, data);
        try {
            Path file = Files.createDirectories(directory(name)).resolve("data");
            if (data.writes().isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                Files.write(file, data.writes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    interface Step {
        VolumeAnswer perform(OldCopyStep step) throws InterruptedException;
    }

    /** The agent renames the real directory. */
    VolumeAnswer followRename(OldCopyStep step, Step agent) throws InterruptedException {
        Optional<Data> renamed = read(step.getRename());
        VolumeAnswer response = agent.perform(step);
        if (step.hasRename() && response.equals(VolumeAnswer.getDefaultInstance())) {
            contents.put(step.getNewName(), renamed.orElseThrow());
        }
        return response;
    }

    private Path directory(String name) {
        return root.resolve(name).resolve("_data");
    }

    @Override
    public List<String> drivers() {
        return List.of("local");
    }

    @Override
    public boolean supportsSubpaths() {
        return true;
    }

    @Override
    public Optional<RuntimeVolumes.Stored> find(String name) {
        if (ofPlugin.contains(name)) {
            return Optional.of(new RuntimeVolumes.Stored(Optional.empty(), true, "plugin", Map.of()));
        }
        return read(name).map(data -> new RuntimeVolumes.Stored(Optional.of(directory(name)), external.contains(name)));
    }

    @Override
    public PathStatus findPath(Path path) {
        return host.read(path.toString())
                .map(data -> data.writes().isEmpty() ? PathStatus.EMPTY : PathStatus.PRESENT)
                .orElse(PathStatus.MISSING);
    }

    @Override
    public PathIdentity describePath(Path path) {
        return host.identify(path.toString());
    }

    @Override
    public String identifyPath(Path path) {
        if (path.startsWith(Host.MACHINE_PATH)) {
            return path.toString();
        }
        return path.startsWith(Host.SHARED_PATH) ? SharedPaths.NETWORK : "";
    }

    @Override
    public RuntimeVolumes.Stored create(RuntimeVolume volume) {
        open(volume.name());
        return find(volume.name()).orElseThrow();
    }

    @Override
    public List<String> runningUsers(String name) {
        return host.working().stream()
                .filter(container -> container.volumes().contains(name))
                .map(container -> container.task.name())
                .toList();
    }

    @Override
    public void remove(String name) {
        Optional.ofNullable(contents.remove(name))
                .filter(_ -> Files.exists(directory(name).resolve("data")))
                .ifPresent(data -> host.dataObserver.removed(name, data));
        downloaded.remove(name);
        external.remove(name);
        try {
            DirectoryTree.delete(root.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
