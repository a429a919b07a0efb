package org.skep.agent.volume;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.agent.support.BootId;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.PathIdentity;
import org.skep.api.runtime.PathStatus;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.runtime.SharedPaths;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;
import org.skep.protocol.Times;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.SourceDirectory;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeDataOrBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the data of volumes on this node. A local volume is in the engine if tasks run as containers, and in the state
 * directory otherwise. A volume that is already in the state directory stays there. All methods may block.
 */
public record NodeVolumes(DriverRegistry drivers) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);
    private static final String LOCAL = VolumeLocations.LOCAL_DRIVER;

    /** The values of the local driver's {@code type} option that skepd mounts itself. */
    private static final Set<String> OWN_TYPES = Set.of("", "none", "tmpfs", "nfs", "nfs4");

    /**
     * Returns whether a task must get the volume from the engine.
     *
     * @param inUse whether another task on this node has mounted the volume
     */
    public boolean usesEngine(String driver, VolumeDescription volume, boolean inUse) throws InterruptedException {
        Optional<RuntimeVolumes> engine = engine();
        if (engine.isEmpty() || !mayBeInEngine(driver, volume)) {
            return false;
        }
        if (!driver.equals(LOCAL)) {
            return engine.get().drivers().contains(driver);
        }
        if (!volume.options().isEmpty()) {
            return true;
        }
        Optional<Path> own = inStateDirectory(volume.name());
        if (own.isPresent()
                && !inUse
                && !hasContent(own.get())
                && engine.get().find(volume.name()).isPresent()) {
            // An empty directory must not hide the engine's data.
            localDriver().remove(volume);
            return true;
        }
        return own.isEmpty();
    }

    private boolean mayBeInEngine(String driver, VolumeDescription volume) {
        return driver.equals(LOCAL)
                ? volume.options().isEmpty()
                        || !OWN_TYPES.contains(volume.options().getOrDefault("type", ""))
                : drivers.volumeDriver(driver).isEmpty();
    }

    /**
     * Creates an engine volume, and returns its directory if the engine is too old to mount a subpath of the volume. The
     * subpath is then bind-mounted.
     */
    public Optional<Path> directoryForSubpath(RuntimeVolume volume) throws InterruptedException {
        RuntimeVolumes engine = engine().orElseThrow();
        return engine.supportsSubpaths() || !VolumeLocations.LOCAL_DRIVER.equals(volume.driver())
                ? Optional.empty()
                : engine.create(volume).directory();
    }

    /** Reports on a volume of the local driver. */
    public VolumeData describe(String name) throws InterruptedException {
        Optional<Path> own = inStateDirectory(name);
        Optional<RuntimeVolumes.Stored> stored = inEngine(name);
        Optional<Path> engineDirectory = stored.flatMap(RuntimeVolumes.Stored::directory);
        VolumeData.Builder data = VolumeData.newBuilder()
                .setExists(own.isPresent() || stored.isPresent())
                .setExternal(stored.filter(RuntimeVolumes.Stored::external).isPresent());
        if (own.isPresent() && (stored.isEmpty() || hasContent(own.get()))) {
            data.setDirectory(own.get().toString()).setHasContent(hasContent(own.get()));
            engineDirectory
                    .filter(this::engineHasContent)
                    .ifPresent(unused -> data.setUnusedDirectory(unused.toString()));
        } else if (stored.isPresent()) {
            data.setDirectory(engineDirectory.map(Path::toString).orElse(""))
                    .setHasContent(engineDirectory.map(this::engineHasContent).orElse(true))
                    .setDriver(stored.get().driver())
                    .putAllDriverOptions(stored.get().options());
        }
        if (!data.getDirectory().isEmpty()) {
            data.setDirectoryId(directoryId(Path.of(data.getDirectory())));
        }
        withMarker(name, data, file -> data.setMarker(file.read()));
        return data.build();
    }

    /** Reports on the source of a bind mount. */
    public HostPathState describe(Path path) throws InterruptedException {
        Optional<RuntimeVolumes> engine = engine();
        return state(engine.isPresent() ? engine.get().findPath(path) : PathStatus.of(path));
    }

    public static HostPathState state(PathStatus status) {
        return switch (status) {
            case MISSING -> HostPathState.PATH_MISSING;
            case EMPTY -> HostPathState.PATH_EMPTY;
            case PRESENT -> HostPathState.PATH_PRESENT;
        };
    }

    public SourceDirectory directoryOfPath(Path path) {
        return directory(engine().map(found -> found.describePath(path)).orElseGet(() -> PathIdentity.of(path)))
                .toBuilder()
                .setNetwork(identify(path).equals(SharedPaths.NETWORK))
                .build();
    }

    public static SourceDirectory directoryOf(VolumeData volume) {
        if (volume.getDirectory().isEmpty()) {
            return SourceDirectory.getDefaultInstance();
        }
        Path path = Path.of(volume.getDirectory());
        SourceDirectory.Builder directory = directory(PathIdentity.of(path)).toBuilder();
        try {
            if (!volume.getHasContent()) {
                directory.setEmptySince(
                        Times.timestamp(Files.getLastModifiedTime(path).toInstant()));
            }
        } catch (IOException e) {
            LOG.debug("cannot read the modification time of {}", path, e);
        }
        return directory.build();
    }

    public static SourceDirectory directory(PathIdentity identity) {
        return SourceDirectory.newBuilder()
                .setInode(identity.inode())
                .setMountPoint(identity.mountPoint())
                .build();
    }

    public String identify(Path path) {
        return engine().map(found -> found.identifyPath(path)).orElseGet(() -> SharedPaths.identify(path));
    }

    private interface MarkerAction {
        void run(MarkerFile file) throws IOException;
    }

    /** A volume that skepd cannot read is never moved or backed up, and has no marker. */
    private void withMarker(String name, VolumeDataOrBuilder data, MarkerAction action) {
        Path directory = Path.of(data.getDirectory());
        if (data.getDirectory().isEmpty() || !canRead(name, directory)) {
            return;
        }
        try {
            action.run(new MarkerFile(directory));
        } catch (IOException e) {
            throw SkepException.resource(
                    "VOLUME_FAILED",
                    "cannot access the marker in " + directory.getParent() + ": " + IoReasons.of(e),
                    "",
                    e);
        }
    }

    private boolean canRead(String name, Path directory) {
        return Files.isReadable(directory)
                && (drivers.hasLocalEngine() || inStateDirectory(name).equals(Optional.of(directory)));
    }

    public void setOutdated(String name, boolean outdated) throws InterruptedException {
        withMarker(name, describe(name), file -> file.setOutdated(outdated));
    }

    /**
     * Checks and marks a local volume before a task starts on it.
     *
     * @param required whether the swarm expects the current data on this node
     */
    public void beforeTask(String name, boolean required) throws InterruptedException {
        VolumeData data = describe(name);
        // The engine and the local driver would create a deleted volume again, without its data.
        if (required && !data.getExists()) {
            throw SkepException.state(
                    "VOLUME_MISSING",
                    "the data of volume " + name + " was deleted on this node",
                    "restore a backup with \"volume restore " + name + "\", or run \"volume update " + name
                            + " --start-empty\"; if another node has the data, use \"--use-node NODE\" instead");
        }
        if (required && data.getMarker().hasOutdatedAt()) {
            throw SkepException.state(
                    "VOLUME_OUTDATED",
                    "the data of volume " + name + " on this node is outdated: tasks have since used another node",
                    "choose the data with \"volume update " + name + " --use-node NODE\"");
        }
        withMarker(name, data, MarkerFile::taskStarts);
    }

    /** Prefers the inode to the path, because nodes in containers on one host may use the same paths. */
    private static String directoryId(Path directory) {
        String bootId = BootId.read();
        if (bootId.isEmpty()) {
            return "";
        }
        try {
            return bootId + " "
                    + Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return bootId + " " + directory;
        }
    }

    private boolean engineHasContent(Path directory) {
        return !drivers.hasLocalEngine() || hasContent(directory);
    }

    /** A directory that cannot be read counts as having content. */
    public static boolean hasContent(Path directory) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            return entries.iterator().hasNext();
        } catch (IOException e) {
            return true;
        }
    }

    /**
     * Returns the directory that tasks use for a volume of the local driver.
     *
     * @throws SkepException if the volume does not exist, or if skepd cannot read it
     */
    public Path directory(String name) throws InterruptedException {
        VolumeData data = describe(name);
        if (!data.getExists()) {
            throw SkepException.state("VOLUME_MISSING", "volume " + name + " does not exist on this node", "");
        }
        if (data.getDirectory().isEmpty()) {
            throw SkepException.state(
                    "VOLUME_UNREADABLE", "the engine mounts volume " + name + " from a device or a plug-in", "");
        }
        Path directory = Path.of(data.getDirectory());
        if (!canRead(name, directory)) {
            throw SkepException.state(
                    "VOLUME_UNREADABLE", "skepd cannot read " + directory, "run skepd as root on the engine's host");
        }
        return directory;
    }

    /** Like {@link #directory}, but creates a missing volume. */
    public Path create(String name) throws InterruptedException {
        Optional<RuntimeVolumes> engine = engine();
        if (engine.isEmpty()) {
            return localDriver().mount(new VolumeDescription(name, Map.of()), "");
        }
        if (inStateDirectory(name).isEmpty()) {
            engine.get().create(new RuntimeVolume(name, LOCAL, Map.of(), Map.of()));
        }
        return directory(name);
    }

    /** Returns the names of the engine's running containers that mount the volume. */
    public List<String> runningContainers(String name) throws InterruptedException {
        Optional<RuntimeVolumes> engine = engine();
        return engine.isPresent() ? engine.get().runningUsers(name) : List.of();
    }

    /**
     * Deletes this node's data of a volume that no task uses.
     *
     * @param external whether to delete an engine volume that Skep did not create
     * @throws SkepException {@code VOLUME_EXTERNAL} if such a volume remains
     */
    public void delete(String driver, VolumeDescription volume, boolean external) throws InterruptedException {
        // If the driver is missing, the volume was never created on this host.
        drivers.volumeDriver(driver).ifPresent(present -> present.remove(volume));
        Optional<RuntimeVolumes.Stored> stored =
                mayBeInEngine(driver, volume) ? inEngine(volume.name()) : Optional.empty();
        if (stored.isEmpty()) {
            return;
        }
        if (stored.get().external() && !external) {
            deleteStagingDirectory(stored.get());
            throw SkepException.state(
                    "VOLUME_EXTERNAL",
                    "the engine's volume was kept, because Skep did not create it; delete it with \"docker volume rm "
                            + volume.name() + "\" on that node",
                    "");
        }
        engine().orElseThrow().remove(volume.name());
    }

    /** Deletes a temporary volume that the caller has filled with a copy, as for a restore test. */
    public static void deleteScratch(RuntimeVolumes engine, String name) throws InterruptedException {
        engine.remove(name);
    }

    /** Returns whether the deletion of a volume could lose files. The local driver stores no data if it has options. */
    public boolean mayHaveFiles(String driver, VolumeDescription volume) throws InterruptedException {
        return !driver.equals(LOCAL)
                || volume.options().isEmpty() && describe(volume.name()).getHasContent();
    }

    /** Moves the files of a local volume that no task uses to a new volume on the same disk, without copying them. */
    public void rename(String name, String newName) throws InterruptedException {
        Path source = directory(name);
        if (describe(newName).getExists()) {
            throw SkepException.state(
                    "VOLUME_EXISTS", "the node already has a volume " + newName, "choose another name");
        }
        Path target = inStateDirectory(name).equals(Optional.of(source))
                ? localDriver().mount(new VolumeDescription(newName, Map.of()), "")
                : create(newName);
        try {
            DurableFile.rename(source, target);
            Files.createDirectory(source);
            new MarkerFile(source).clear();
        } catch (IOException e) {
            deleteIfEmpty(newName);
            throw SkepException.resource(
                    "VOLUME_FAILED", "cannot move " + source + " to " + target + ": " + IoReasons.of(e), "", e);
        }
        deleteIfEmpty(name);
    }

    private void deleteIfEmpty(String name) throws InterruptedException {
        try {
            if (!describe(name).getHasContent()) {
                delete(LOCAL, new VolumeDescription(name, Map.of()), /* external= */ true);
            }
        } catch (SkepException e) {
            LOG.debug("cannot remove the empty volume {}: {}", name, e.getMessage());
        }
    }

    private void deleteStagingDirectory(RuntimeVolumes.Stored volume) {
        Optional<StagingDirectory> staging = volume.directory()
                .map(StagingDirectory::forMove)
                .filter(found -> drivers.hasLocalEngine() && Files.exists(found.path()));
        try {
            if (staging.isPresent()) {
                staging.get().delete();
            }
        } catch (IOException e) {
            throw SkepException.resource(
                    "VOLUME_FAILED", "cannot delete " + staging.get().path() + ": " + IoReasons.of(e), "", e);
        }
    }

    private Optional<Path> inStateDirectory(String name) {
        return localDriver().find(new VolumeDescription(name, Map.of()));
    }

    private Optional<RuntimeVolumes.Stored> inEngine(String name) throws InterruptedException {
        Optional<RuntimeVolumes> engine = engine();
        return engine.isPresent() ? engine.get().find(name) : Optional.empty();
    }

    private VolumeDriver localDriver() {
        return drivers.volumeDriver(LOCAL)
                .orElseThrow(() -> new DependencyUnavailableException("no volume driver " + LOCAL));
    }

    private Optional<RuntimeVolumes> engine() {
        return drivers.runtime()
                .orElseThrow(() -> new DependencyUnavailableException(drivers.missingRuntimeMessage()))
                .driver()
                .volumes();
    }
}
