package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.HealthCheck;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskMount;
import org.skep.runtime.docker.client.EngineGateway.Requirement;
import org.skep.runtime.docker.image.SwarmImageTransfer;

/**
 * Converts a task to the engine's request to create a container. The client library's model lacks several fields, and
 * its serializer analyzes the model's classes again for each request.
 */
public final class ContainerCreateRequest {

    /** Engine 25.0. */
    private static final String START_INTERVAL_API = "1.44";

    /** Engine 29.8. */
    private static final String UMASK_API = "1.56";

    private final TaskDescription task;
    private final UnaryOperator<TaskMount> mountMapper;

    /** @throws SkepException if the engine does not support a setting of the task */
    public ContainerCreateRequest(TaskDescription task) {
        this(task, UnaryOperator.identity());
    }

    /**
     * @param mountMapper adapts each mount to this host
     * @throws SkepException if the engine does not support a setting of the task
     */
    ContainerCreateRequest(TaskDescription task, UnaryOperator<TaskMount> mountMapper) {
        this.task = task;
        if (task.container().image().isEmpty()) {
            throw SkepException.user("IMAGE_MISSING", "task " + task.name() + " has no image", "");
        }
        this.mountMapper = mountMapper;
        // Build the host configuration once to reject unsupported settings early. Mounts are mapped later, and only if
        // a container is created.
        new HostConfigMapper(task).build();
    }

    /**
     * The body of the request that creates the container.
     *
     * @param networks the networks that the container joins at creation
     * @param log replaces the task's log settings
     */
    JsonNode body(List<NetworkConnection> networks, LogDriver log) {
        ObjectNode body = config();
        body.set("HostConfig", new HostConfigMapper(task, mountMapper).build());
        if (!log.equals(LogDriver.DEFAULT)) {
            ObjectNode logConfig = ((ObjectNode) body.get("HostConfig")).putObject("LogConfig");
            ObjectNode options = logConfig.put("Type", log.name()).putObject("Config");
            log.options().forEach((key, value) -> options.put(key, value));
        }
        ObjectNode endpoints = body.putObject("NetworkingConfig").putObject("EndpointsConfig");
        networks.forEach(network -> endpoints.set(network.runtimeName(), new EndpointSettingsMapper(network).json()));
        if (networks.size() == 1) {
            // Engines before 25.0 read the MAC address only from this top-level field.
            new EndpointSettingsMapper(networks.get(0))
                    .macAddress()
                    .ifPresent(address -> body.put("MacAddress", address));
        }
        umask().ifPresent(mask -> body.withObjectProperty("HostConfig").put("Umask", mask));
        return body;
    }

    /** An empty text or a zero selects the default of the image. */
    private ObjectNode config() {
        ContainerConfig container = task.container();
        ObjectNode config = JsonNodeFactory.instance
                .objectNode()
                .put("Image", SwarmImageTransfer.localName(container.image()))
                .put("Tty", container.tty())
                .put("OpenStdin", container.openStdin())
                .put("StdinOnce", waitsForAttach())
                .put("Hostname", container.hostname())
                .put("WorkingDir", container.workdir())
                .put("User", container.user())
                .put("StopSignal", container.stopSignal())
                .put("StopTimeout", stopTimeoutSeconds(container));
        labels().forEach(config.putObject("Labels")::put);
        HostConfigMapper.putList(config, "Env", container.env());
        HostConfigMapper.putList(config, "Cmd", container.args());
        if (!container.command().isEmpty()) {
            // The task's command becomes the container's entrypoint. program() turns a command that is one empty string
            // into an empty list, because with an empty string the engine would also drop the image's CMD.
            container.program().forEach(config.putArray("Entrypoint")::add);
        }
        container.healthCheck().ifPresent(check -> writeHealthCheck(config.putObject("Healthcheck"), check));
        for (PublishedPort port : task.ports()) {
            config.withObjectProperty("ExposedPorts").putObject(portKey(port));
        }
        return config;
    }

    /** The task's networks, except predefined networks such as {@code host}, which take no endpoint settings. */
    List<NetworkConnection> networks() {
        return task.networks().stream()
                .filter(network -> !PredefinedNetworks.NAMES.contains(network.runtimeName()))
                .toList();
    }

    /** The engine ignores a umask in a request of an earlier version. */
    public String path() {
        return umask().map(_ -> "/v" + UMASK_API).orElse("") + "/containers/create?name="
                + URLEncoder.encode(task.name(), StandardCharsets.UTF_8);
    }

    private Optional<Integer> umask() {
        return Optional.ofNullable(task.container().labels().get(ContainerLabels.UMASK))
                .filter(mask -> mask.matches("[0-7]{1,6}"))
                .map(mask -> Integer.parseInt(mask, 8));
    }

    /** Returns the minimum API versions for the task's settings that older engines would silently ignore. */
    public List<Requirement> requirements() {
        List<Requirement> all = new ArrayList<>();
        if (task.container()
                .healthCheck()
                .filter(check -> !check.startInterval().isZero())
                .isPresent()) {
            all.add(new Requirement(START_INTERVAL_API, "--health-start-interval"));
        }
        umask().ifPresent(_ -> all.add(new Requirement(UMASK_API, "umask")));
        task.container().mounts().forEach(mount -> all.addAll(new MountMapper(mount).requirements()));
        return all;
    }

    /** Whether the container must not start until a client has attached to it. */
    boolean waitsForAttach() {
        return task.container().labels().containsKey(ContainerLabels.ATTENDED);
    }

    private Map<String, String> labels() {
        Map<String, String> labels = new HashMap<>(task.container().labels());
        labels.putAll(task.labels());
        labels.put(OwnerLabels.NODE, task.nodeId());
        labels.put(OwnerLabels.TASK, task.id());
        return labels;
    }

    private static void writeHealthCheck(ObjectNode json, HealthCheck check) {
        HostConfigMapper.putList(json, "Test", check.test());
        json.put("Interval", check.interval().toNanos())
                .put("Timeout", check.timeout().toNanos())
                .put("Retries", check.retries())
                .put("StartPeriod", check.startPeriod().toNanos())
                .put("StartInterval", check.startInterval().toNanos());
    }

    /** Returns the grace period, rounded up. */
    static int stopTimeoutSeconds(ContainerConfig container) {
        return (int) Math.min(
                Integer.MAX_VALUE, container.stopGracePeriod().plusMillis(999).toSeconds());
    }

    static String portKey(PublishedPort port) {
        return port.target() + "/" + port.protocol().name().toLowerCase(Locale.ROOT);
    }
}
