package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.TopContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeContainers;
import org.skep.archives.HostFileCopier;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;

/** Implements operations on individual containers in this node's engine. */
@Component(service = NodeContainers.class)
public final class TaskContainers implements NodeContainers {

    /** Go's {@code os.ModeDir}. */
    private static final long DIRECTORY_MODE_BIT = 1L << 31;

    private static final String PAUSED = "paused";

    private final EngineGateway engine;

    @Activate
    public TaskContainers(@Reference NodeConfig config, @Reference EngineClient client) {
        this(client, EngineAddress.of(config));
    }

    TaskContainers(EngineClient client, EngineAddress address) {
        engine = new EngineGateway(client, address);
    }

    private <T> T call(Function<DockerClient, T> request) throws InterruptedException {
        try {
            return engine.call(request);
        } catch (ConflictException e) {
            throw EngineErrors.taskFailure(NOT_RUNNING, e);
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("ENGINE_REFUSED", e);
        }
    }

    @Override
    public Processes processes(String container) throws InterruptedException {
        TopContainerResponse response =
                call(client -> client.topContainerCmd(container).exec());
        return new Processes(
                List.of(response.getTitles()),
                Arrays.stream(response.getProcesses()).map(List::of).toList());
    }

    @Override
    public void signal(String container, String signal) throws InterruptedException {
        call(client -> client.killContainerCmd(container).withSignal(signal).exec());
    }

    @Override
    public void pause(String container, boolean shouldBePaused) throws InterruptedException {
        if (paused().contains(container) != shouldBePaused) {
            call(client -> shouldBePaused
                    ? client.pauseContainerCmd(container).exec()
                    : client.unpauseContainerCmd(container).exec());
        }
    }

    @Override
    public Set<String> paused() throws InterruptedException {
        return listIds("status", List.of(PAUSED));
    }

    /** Returns the IDs of the task containers that have a health check. */
    @Override
    public Set<String> checked() throws InterruptedException {
        return listIds("health", List.of("starting", "healthy", "unhealthy"));
    }

    @Override
    public Set<String> unhealthy() throws InterruptedException {
        return listIds("health", List.of("unhealthy"));
    }

    private Set<String> listIds(String filter, List<String> values) throws InterruptedException {
        return call(client -> client.listContainersCmd()
                        .withFilter(filter, values)
                        .withLabelFilter(List.of(OwnerLabels.NODE))
                        .exec())
                .stream()
                .map(container -> container.getId())
                .collect(Collectors.toSet());
    }

    @Override
    public InputStream read(String container, String path) throws InterruptedException {
        return call(
                client -> client.copyArchiveFromContainerCmd(container, path).exec());
    }

    @Override
    public void write(String container, String directory, InputStream archive) throws InterruptedException {
        // Send a ping first, which discards stale pooled connections. The upload cannot be retried, because the archive
        // can be read only once.
        call(client -> client.pingCmd().exec());
        call(client -> {
            try {
                return client.copyArchiveToContainerCmd(container)
                        .withRemotePath(directory)
                        .withTarInputStream(archive)
                        .exec();
            } catch (RuntimeException e) {
                if (e.getCause() instanceof IOException broken) {
                    throw SkepException.external(
                            "COPY_FAILED", "cannot copy to " + directory + ": " + IoReasons.of(broken), "", e);
                }
                throw e;
            }
        });
    }

    @Override
    public void copyOut(String container, String from, Path to) throws IOException, InterruptedException {
        try (InputStream archive = read(container, from)) {
            new HostFileCopier(to).unpack(archive);
        }
    }

    @Override
    public void copyIn(String container, Path from, String to) throws IOException, InterruptedException {
        if (!Files.exists(from)) {
            throw new FileNotFoundException("no such file: " + from);
        }
        // As with docker cp, a source that ends in "/." copies only the content of the directory.
        boolean contentsOnly = from.endsWith(".");
        String target = to.length() > 1 && to.endsWith("/") ? to.substring(0, to.length() - 1) : to;
        int lastSlash = target.lastIndexOf('/');
        boolean targetIsDirectory = target.equals("/") || isDirectory(container, target);
        if (!targetIsDirectory && to.endsWith("/") && !contentsOnly) {
            throw SkepException.user(
                    "NO_DIRECTORY", "the container has no directory " + target, "create the directory first");
        }
        String name = contentsOnly
                ? ""
                : from.toAbsolutePath().normalize().getFileName().toString();
        String nameInArchive = targetIsDirectory ? name : target.substring(lastSlash + 1);
        try (InputStream archive = new HostFileCopier(from.normalize()).pack(nameInArchive)) {
            write(
                    container,
                    targetIsDirectory ? target : lastSlash <= 0 ? "/" : target.substring(0, lastSlash),
                    archive);
        }
    }

    private boolean isDirectory(String container, String path) throws InterruptedException {
        JsonNode stat = call(client -> engine.raw().stat("HEAD", container, path));
        // Follow symbolic links, such as /bin to /usr/bin.
        String link = stat.path("linkTarget").asText();
        return link.isEmpty() ? (stat.path("mode").asLong() & DIRECTORY_MODE_BIT) != 0 : isDirectory(container, link);
    }
}
