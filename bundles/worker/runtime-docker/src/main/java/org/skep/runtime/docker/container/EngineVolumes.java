package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.PathStatus;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.skep.runtime.docker.client.ManagedPlugins;

/**
 * The volumes of this node's engine.
 *
 * @param withTimeout runs the query for the drivers, which must not block the node's description if the engine hangs
 */
public record EngineVolumes(EngineGateway engine, Function<Callable<List<String>>, List<String>> withTimeout)
        implements RuntimeVolumes {
    static final String LOCAL_DRIVER = "local";

    /** Engine 26.0. Older engines silently ignore the subpath. */
    static final String SUBPATH_API = "1.45";

    private static final String NO_SUCH_IMAGE = "sha256:" + "0".repeat(64);
    private static final Duration CONTAINER_REMOVAL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    @Override
    public List<String> drivers() {
        return withTimeout.apply(this::queryDrivers);
    }

    private List<String> queryDrivers() throws InterruptedException {
        Set<String> names = new TreeSet<>();
        call("list the volume drivers", client -> engine.raw().get("/info", Map.of()))
                .at("/Plugins/Volume")
                .forEach(name -> names.add(name.asText()));
        names.addAll(new ManagedPlugins(
                        call("list the plug-ins", client -> engine.raw().get("/plugins", Map.of())))
                .names("volumedriver"));
        return List.copyOf(names);
    }

    @Override
    public boolean supportsSubpaths() throws InterruptedException {
        return engine.supportsApi(SUBPATH_API);
    }

    @Override
    public Optional<Stored> find(String name) throws InterruptedException {
        return call("inspect volume " + name, client -> {
            try {
                return Optional.of(stored(
                        engine.raw().get("/volumes/" + URLEncoder.encode(name, StandardCharsets.UTF_8), Map.of())));
            } catch (NotFoundException e) {
                return Optional.empty();
            }
        });
    }

    static Stored stored(JsonNode volume) {
        boolean local = volume.path("Driver").asText().equals(LOCAL_DRIVER);
        boolean plain = local && !volume.path("Options").has("device");
        // The engine also labels a plug-in's volume that existed before, so the label proves nothing there.
        boolean external = !(local && volume.path("Labels").has(OwnerLabels.VOLUME));
        if (plain) {
            return new Stored(Optional.of(Path.of(volume.path("Mountpoint").asText())), external);
        }
        // Other options can contain passwords.
        Map<String, String> options = Stream.of("type", "device")
                .filter(key -> local && volume.path("Options").has(key))
                .collect(Collectors.toMap(
                        key -> key, key -> volume.path("Options").path(key).asText()));
        return new Stored(Optional.empty(), external, volume.path("Driver").asText(), options);
    }

    /**
     * A daemon in a container does not see the host's paths, and the engine has no request for a path. The engine
     * checks the mounts of a new container before the image, so this request creates nothing.
     */
    @Override
    public PathStatus findPath(Path path) throws InterruptedException {
        ObjectNode request = JsonNodeFactory.instance.objectNode().put("Image", NO_SUCH_IMAGE);
        request.putObject("HostConfig")
                .putArray("Mounts")
                .addObject()
                .put("Type", "bind")
                .put("Source", path.toString())
                .put("Target", "/source");
        boolean exists = call("check the path " + path, client -> {
            try {
                engine.raw().post("/containers/create", request);
                return true;
            } catch (NotFoundException e) {
                return true;
            } catch (BadRequestException e) {
                return false;
            }
        });
        if (!exists) {
            return PathStatus.MISSING;
        }
        return PathStatus.of(path) == PathStatus.EMPTY ? PathStatus.EMPTY : PathStatus.PRESENT;
    }

    @Override
    public Stored create(RuntimeVolume volume) throws InterruptedException {
        Optional<Stored> existing = find(volume.name());
        if (existing.isPresent()) {
            return existing.get();
        }
        call(
                "create volume " + volume.name(),
                client -> client.createVolumeCmd()
                        .withName(volume.name())
                        .withDriver(volume.driver())
                        .withDriverOpts(volume.options())
                        .withLabels(labels(volume))
                        .exec());
        return find(volume.name())
                .orElseThrow(() -> SkepException.external(
                        "VOLUME_FAILED",
                        "volume " + volume.name() + " was removed from the engine after it was created",
                        "",
                        null));
    }

    static Map<String, String> labels(RuntimeVolume volume) {
        Map<String, String> labels = new HashMap<>(volume.labels());
        labels.put(OwnerLabels.VOLUME, "");
        return labels;
    }

    @Override
    public List<String> runningUsers(String name) throws InterruptedException {
        return containers(name, false).stream()
                .map(container -> String.join(" ", container.getNames()).replace("/", ""))
                .toList();
    }

    @Override
    public Map<String, List<String>> anonymousMounts() throws InterruptedException {
        Map<String, List<String>> paths = new HashMap<>();
        for (JsonNode container :
                call("list the containers", client -> engine.raw().get("/containers/json", Map.of()))) {
            String taskId = container.path("Labels").path(ContainerLabels.TASK).asText();
            for (JsonNode mount : container.path("Mounts")) {
                if (!taskId.isEmpty() && mount.path("Name").asText().matches("[0-9a-f]{64}")) {
                    paths.computeIfAbsent(taskId, id -> new ArrayList<>())
                            .add(mount.path("Destination").asText());
                }
            }
        }
        return paths;
    }

    private List<Container> containers(String volume, boolean includeStopped) throws InterruptedException {
        return call(
                "list the containers of volume " + volume,
                client -> client.listContainersCmd()
                        .withShowAll(includeStopped)
                        .withFilter("volume", List.of(volume))
                        .exec());
    }

    @Override
    public void remove(String name) throws InterruptedException {
        long start = System.nanoTime();
        // The engine refuses to remove a volume while a container refers to it, and ended tasks keep their containers.
        // The agent may be removing such a container right now, which the engine reports as a conflict.
        for (List<String> ids = taskContainerIds(name);
                !ids.isEmpty() && System.nanoTime() - start < CONTAINER_REMOVAL_TIMEOUT.toNanos();
                ids = taskContainerIds(name)) {
            for (String id : ids) {
                if (!call("remove container " + id, client -> tryRemoveContainer(client, id))) {
                    Thread.sleep(POLL_INTERVAL.toMillis());
                }
            }
        }
        call("remove volume " + name, client -> {
            try {
                client.removeVolumeCmd(name).exec();
                return true;
            } catch (NotFoundException e) {
                return false;
            }
        });
    }

    /**
     * Removes a container together with the volumes that the engine has created for it. Use this only for a container
     * whose volumes cannot have a task's data, such as a container that has never started.
     */
    public static void discardContainer(EngineGateway engine, String id) {
        engine.callUninterruptibly(client -> client.removeContainerCmd(id)
                .withForce(true)
                .withRemoveVolumes(true)
                .exec());
    }

    private List<String> taskContainerIds(String volume) throws InterruptedException {
        return containers(volume, true).stream()
                .filter(container -> container.getLabels().containsKey(OwnerLabels.NODE))
                .map(Container::getId)
                .toList();
    }

    private static boolean tryRemoveContainer(DockerClient client, String id) {
        try {
            client.removeContainerCmd(id).exec();
            return true;
        } catch (NotFoundException | ConflictException e) {
            return false;
        }
    }

    private <T> T call(String operation, Function<DockerClient, T> request) throws InterruptedException {
        try {
            return engine.call(request);
        } catch (DockerException e) {
            throw SkepException.external(
                    "VOLUME_FAILED", "the engine cannot " + operation + ": " + EngineErrors.toLine(e), "", e);
        }
    }
}
