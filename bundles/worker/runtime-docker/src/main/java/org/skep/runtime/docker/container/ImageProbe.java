package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.skep.api.SkepException;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskMount;
import org.skep.api.util.KeyedLock;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accesses the files of an image. The engine offers files only through a container, and the task's container has the
 * replica's data instead, so each operation creates a container that never starts.
 */
public final class ImageProbe {

    private static final Logger LOG = LoggerFactory.getLogger(ImageProbe.class);
    private static final int MAX_CACHED_RESULTS = 1000;

    /** Newer engines refuse to create a mount point behind an absolute symbolic link. */
    private static final String SYMBOLIC_LINK_ERROR = "path escapes from parent";

    private final EngineGateway engine;
    private final KeyedLock imageLocks = new KeyedLock();
    private final Map<String, Boolean> results = new ConcurrentHashMap<>();

    public ImageProbe(EngineGateway engine) {
        this.engine = engine;
    }

    /** Returns false if the engine cannot read the directory or has lost the image, so that a volume's data is kept. */
    boolean hasFiles(TaskDescription task, String imageId, String directory) throws InterruptedException {
        try (KeyedLock.Handle lock = imageLocks.lock(imageId)) {
            Boolean result = results.get(imageId + directory);
            if (result == null) {
                result = withContainer(task, imageId, List.of(), container -> containsFile(container, directory));
                if (results.size() >= MAX_CACHED_RESULTS) {
                    results.clear();
                }
                results.put(imageId + directory, result);
            }
            return result;
        } catch (DockerException e) {
            LOG.warn(
                    "The volume {} of task {} counts as empty in the image: {}",
                    directory,
                    task.name(),
                    EngineErrors.toLine(e));
            return false;
        }
    }

    /** Mounts the source at another target, where none of the image's volumes covers the directory. */
    boolean sourceHasFiles(TaskDescription task, String imageId, TaskMount source, Path directory)
            throws InterruptedException {
        String target = "/.skep-source";
        TaskMount moved = source.volume()
                .map(volume -> TaskMount.of(volume, source.source(), target, source.readOnly(), /* populate= */ false))
                .orElseGet(
                        () -> ImageVolumeMounts.bind(Path.of(source.source()), Path.of(target), /* readOnly= */ true));
        try (KeyedLock.Handle lock = imageLocks.lock(imageId)) {
            return withContainer(
                    task, imageId, List.of(moved), container -> containsFile(container, target + "/" + directory));
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("VOLUME_FAILED", e);
        }
    }

    /**
     * Creates the directory of an image's volume in the source above that volume. The engine creates missing mount
     * points for each request for a container's files.
     *
     * @return false if the path has a symbolic link, which a task may have created to get any directory of the host
     */
    boolean createMountPoint(TaskDescription task, String imageId, TaskMount source, Path target)
            throws InterruptedException {
        Path parent = Path.of(ContainerVolumes.normalize(source.target()));
        try (KeyedLock.Handle lock = imageLocks.lock(imageId)) {
            return withContainer(
                    task,
                    imageId,
                    List.of(source),
                    container -> Stream.iterate(target, path -> !path.equals(parent), Path::getParent)
                            // The response to HEAD would lack the text of an error.
                            .map(path -> engine.raw().stat("GET", container, path.toString()))
                            .allMatch(stat -> !stat.isMissingNode()
                                    && stat.path("linkTarget").asText().isEmpty()));
        } catch (DockerException e) {
            if (EngineErrors.toLine(e).contains(SYMBOLIC_LINK_ERROR)) {
                return false;
            }
            // The task fails, because an anonymous volume would hide the data that the source may have.
            throw SkepException.external(
                    "VOLUME_FAILED",
                    "cannot create the image's volume " + target + " in the mount at " + parent + ": "
                            + EngineErrors.toLine(e),
                    "check that mount, or mount a volume at " + target,
                    e);
        }
    }

    private boolean withContainer(TaskDescription task, String imageId, List<TaskMount> mounts, Predicate<String> test)
            throws InterruptedException {
        // With this name and the node label, a probe that a crash leaves behind becomes an orphan when the task is
        // removed. Without the task's label, the probe's events do not reach the task.
        String name = "probe." + task.name();
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("Image", imageId);
        body.putArray("Entrypoint").add("none");
        body.putObject("Labels").put(OwnerLabels.NODE, task.nodeId()).put(OwnerLabels.TASK, "");
        mounts.forEach(mount -> new MountMapper(mount).addTo(body.withObjectProperty("HostConfig")));
        remove(name);
        try {
            engine.call(client -> engine.raw().post("/containers/create?name=" + name, body));
            return engine.call(client -> test.test(name));
        } finally {
            remove(name);
        }
    }

    private boolean containsFile(String container, String directory) {
        // The suffix makes the engine follow a symbolic link.
        String request = "/containers/" + container + "/archive?path="
                + URLEncoder.encode(directory + "/.", StandardCharsets.UTF_8);
        try (Response response = engine.raw().open("GET", request, Map.of(), "")) {
            TarArchiveInputStream archive = new TarArchiveInputStream(response.getBody());
            TarArchiveEntry entry = archive.getNextEntry();
            while (entry != null && entry.isDirectory()) {
                entry = archive.getNextEntry();
            }
            return entry != null;
        } catch (NotFoundException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void remove(String name) {
        try {
            EngineVolumes.discardContainer(engine, name);
        } catch (NotFoundException e) {
            LOG.debug("Container {} does not exist", name);
        }
    }
}
