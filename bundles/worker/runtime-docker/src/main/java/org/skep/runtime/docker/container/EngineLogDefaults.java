package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.TaskDescription;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.skep.runtime.docker.image.SwarmImageTransfer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the engine's default log settings. The engine reports its default log options only as part of a container, so
 * this class creates, inspects and removes a probe container, which never starts. The settings change only when the
 * engine restarts, so they are cached until the engine's event stream ends. Thread-safe.
 */
public final class EngineLogDefaults implements LogSizeLimiter.Defaults {

    private static final Logger LOG = LoggerFactory.getLogger(EngineLogDefaults.class);

    private final EngineGateway engine;
    private final ContainerEventMonitor events;
    private final ExecutorService executor;
    private final String probeName = "skep-log-probe-" + UUID.randomUUID();

    private LogDriver cached = LogDriver.DEFAULT;
    private long cachedAtDisconnectCount = -1;

    /** @param executor runs the probe, so that a cancelled task cannot interrupt the probe and leave it behind */
    public EngineLogDefaults(EngineGateway engine, ContainerEventMonitor events, ExecutorService executor) {
        this.engine = engine;
        this.events = events;
        this.executor = executor;
    }

    /** The name of this instance's probe container. A probe with another name is left over from an earlier run. */
    public String probeName() {
        return probeName;
    }

    /**
     * Returns {@link LogDriver#DEFAULT} if the engine rejects the probe. Fails only if the engine is unavailable or
     * lacks the task's image. The creation of the task's container would fail in the same way.
     */
    @Override
    public LogDriver get(TaskDescription task) throws InterruptedException {
        try {
            return executor.submit(() -> read(task)).get();
        } catch (RejectedExecutionException e) {
            throw engine.unavailable("the runtime driver has stopped", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw engine.unavailable("the request for its log settings did not complete", e);
        }
    }

    private synchronized LogDriver read(TaskDescription task) throws InterruptedException {
        long disconnectCount = events.disconnectCount();
        if (disconnectCount != cachedAtDisconnectCount) {
            try {
                cached = probe(task);
                cachedAtDisconnectCount = disconnectCount;
            } catch (DockerException e) {
                if (e instanceof NotFoundException notFound && EngineErrors.isMissingImage(notFound)) {
                    throw e;
                }
                LOG.warn("Cannot read the engine's log settings for task {}: {}", task.name(), EngineErrors.toLine(e));
                return LogDriver.DEFAULT;
            }
        }
        return cached;
    }

    private LogDriver probe(TaskDescription task) throws InterruptedException {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("Image", SwarmImageTransfer.localName(task.container().image()));
        body.putArray("Entrypoint").add("none");
        // With the node label, a probe that a crash leaves behind is later removed as an orphan. The empty task label
        // overrides the label of an image that was committed from a task's container.
        body.putObject("Labels").put(OwnerLabels.NODE, task.nodeId()).put(OwnerLabels.TASK, "");
        // An engine outage may have left the previous probe behind.
        removeProbe();
        engine.call(client -> engine.raw().post("/containers/create?name=" + probeName, body));
        try {
            JsonNode probe = engine.call(client -> engine.raw().get("/containers/" + probeName + "/json", Map.of()));
            JsonNode config = probe.at("/HostConfig/LogConfig");
            JsonNode values = config.path("Config");
            Map<String, String> options = new HashMap<>();
            values.fieldNames()
                    .forEachRemaining(key -> options.put(key, values.path(key).asText()));
            return new LogDriver(config.path("Type").asText(), options);
        } finally {
            removeProbe();
        }
    }

    private void removeProbe() {
        try {
            EngineVolumes.discardContainer(engine, probeName);
        } catch (NotFoundException e) {
            LOG.debug("Container {} does not exist", probeName);
        } catch (DockerException e) {
            LOG.warn("Cannot remove container {}: {}", probeName, EngineErrors.toLine(e));
        }
    }
}
