package org.skep.api.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The volumes of a runtime that stores volumes itself, as a container engine does. All methods may block, and throw
 * {@link org.skep.api.SkepException} if the engine is unavailable or refuses the request.
 */
public interface RuntimeVolumes {
    /** The label of the volumes that Skep created. */
    String OWNER_LABEL = "org.skep.volume";

    /**
     * An existing volume.
     *
     * @param directory the directory on the engine's host; empty if the data is elsewhere, such as on a server
     * @param external whether the volume may have been created by someone other than Skep
     * @param driver the driver of a volume without a directory; otherwise empty
     * @param options the options of that driver that are not secret
     */
    record Stored(Optional<Path> directory, boolean external, String driver, Map<String, String> options) {
        public Stored(Optional<Path> directory, boolean external) {
            this(directory, external, "", Map.of());
        }
    }

    /** Describes a path on the engine's host, whose file system may differ from that of this process. */
    default PathStatus findPath(Path path) throws InterruptedException {
        return PathStatus.of(path);
    }

    /** Returns the result of {@link SharedPaths#identify} for a path on the engine's host. */
    default String identifyPath(Path path) {
        return SharedPaths.identify(path);
    }

    /** Returns the identity of a path on the engine's host. */
    default PathIdentity describePath(Path path) {
        return PathIdentity.of(path);
    }

    /** Returns the names of the runtime's volume drivers. */
    List<String> drivers() throws InterruptedException;

    /** Returns whether a task can mount a directory within a volume. */
    boolean supportsSubpaths() throws InterruptedException;

    Optional<Stored> find(String name) throws InterruptedException;

    /** Creates the volume, unless it exists. */
    Stored create(RuntimeVolume volume) throws InterruptedException;

    /** Returns the names of the running containers that mount the volume, whether or not they are tasks. */
    List<String> runningUsers(String name) throws InterruptedException;

    /** Returns the paths at which running containers mount volumes with generated names, by task ID. */
    default Map<String, List<String>> anonymousMounts() throws InterruptedException {
        return Map.of();
    }

    /** Removes the volume and its data, and the stopped containers of tasks that mounted it. */
    void remove(String name) throws InterruptedException;
}
