package org.skep.api.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Operations on individual task containers of this node. This service is available on nodes with a Docker Engine.
 * Containers are identified by ID. All methods throw a {@link org.skep.api.SkepException} if the engine rejects the
 * request.
 */
public interface NodeContainers {

    /** The error code for a container that is not running. */
    String NOT_RUNNING = "TASK_NOT_RUNNING";

    /**
     * The processes of a container, as {@code ps} lists them.
     *
     * @param titles the column headers
     */
    record Processes(List<String> titles, List<List<String>> rows) {
        public Processes {
            titles = List.copyOf(titles);
            rows = List.copyOf(rows);
        }
    }

    Processes processes(String container) throws InterruptedException;

    /**
     * Sends a signal to a container.
     *
     * @param signal the signal's name, such as {@code SIGHUP}
     */
    void signal(String container, String signal) throws InterruptedException;

    /** Pauses a container if {@code on} is true, and unpauses it otherwise. Idempotent. */
    void pause(String container, boolean on) throws InterruptedException;

    /** Returns the IDs of the paused containers. */
    Set<String> paused() throws InterruptedException;

    /** Returns the IDs of the running containers that have a health check, including one from their image. */
    default Set<String> checked() throws InterruptedException {
        return Set.of();
    }

    /** Returns the IDs of the running containers that are unhealthy. */
    default Set<String> unhealthy() throws InterruptedException {
        return Set.of();
    }

    /**
     * Reads a file or directory from a container.
     *
     * @return a tar archive
     */
    InputStream read(String container, String path) throws InterruptedException;

    /** Extracts a tar archive into a directory of a container. */
    void write(String container, String directory, InputStream archive) throws InterruptedException;

    /**
     * Copies a file or directory from a container to this host. If {@code to} is an existing directory, the copy is
     * placed inside it.
     */
    void copyOut(String container, String from, Path to) throws IOException, InterruptedException;

    /** Like {@link #copyOut}, but copies from this host into the container. */
    void copyIn(String container, Path from, String to) throws IOException, InterruptedException;
}
