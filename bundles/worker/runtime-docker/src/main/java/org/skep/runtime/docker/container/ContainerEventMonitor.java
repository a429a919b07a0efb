package org.skep.runtime.docker.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.skep.api.SkepException;
import org.skep.api.util.Backoff;
import org.skep.api.util.Threads;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads container events for all tasks from one stream. If the stream ends, it is reopened and all tasks are
 * resynchronized.
 */
public final class ContainerEventMonitor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ContainerEventMonitor.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(3));

    /**
     * How far back events are requested. The engine responds before it subscribes to events, so events in between would
     * otherwise be lost.
     */
    private static final Duration EVENT_LOOKBACK = Duration.ofSeconds(2);

    private final EngineGateway engine;

    /** Keyed by the task ID in the container's labels. */
    private final Map<String, Set<ContainerLifecycle>> lifecyclesByTaskId = new ConcurrentHashMap<>();

    private final AtomicLong disconnectCount = new AtomicLong();

    private Thread thread;
    private boolean closed;

    public ContainerEventMonitor(EngineGateway engine) {
        this.engine = engine;
    }

    void watch(ContainerLifecycle task) {
        lifecyclesByTaskId.compute(task.eventTaskId(), (id, watched) -> {
            Set<ContainerLifecycle> all = watched == null ? ConcurrentHashMap.newKeySet() : watched;
            all.add(task);
            return all;
        });
        ensureStarted();
    }

    void unwatch(ContainerLifecycle task) {
        lifecyclesByTaskId.computeIfPresent(task.eventTaskId(), (id, watched) -> {
            watched.remove(task);
            return watched.isEmpty() ? null : watched;
        });
    }

    /**
     * Detaches a task from its container, because another task reuses the container. The detached task treats the
     * container as removed.
     */
    void revoke(String taskId) {
        Set<ContainerLifecycle> detached = lifecyclesByTaskId.remove(taskId);
        if (detached != null) {
            detached.forEach(ContainerLifecycle::onRemoved);
        }
    }

    /** Increases when the event stream ends or cannot be opened, which happens at each engine restart. */
    long disconnectCount() {
        return disconnectCount.get();
    }

    private synchronized void ensureStarted() {
        if (thread == null && !closed) {
            thread = Threads.start("docker-events", this::run);
        }
    }

    @Override
    public void close() {
        Thread eventThread;
        synchronized (this) {
            closed = true;
            eventThread = thread;
        }
        if (eventThread != null) {
            eventThread.interrupt();
            try {
                eventThread.join(TimeUnit.SECONDS.toMillis(5));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void run() {
        boolean engineWasDown = false;
        Duration delay = BACKOFF.first();
        try {
            while (true) {
                try (EventStream stream = new EventStream()) {
                    engine.renegotiate();
                    engine.call(DockerClient::eventsCmd)
                            .withEventTypeFilter(EventType.CONTAINER)
                            .withEventFilter("start", "kill", "die", "destroy", "health_status")
                            .withLabelFilter(OwnerLabels.NODE)
                            .withSince(since())
                            .exec(stream);
                    if (stream.awaitOpen()) {
                        delay = BACKOFF.first();
                        resync(engineWasDown);
                        stream.awaitEnd();
                    }
                    LOG.warn("The Docker Engine closed its event stream; reconnecting");
                } catch (SkepException e) {
                    LOG.debug("The Docker Engine is unavailable", e);
                } catch (DockerException e) {
                    LOG.warn("Cannot read the Docker Engine's events: {}", EngineErrors.toLine(e));
                } catch (RuntimeException e) {
                    LOG.warn("Cannot read the Docker Engine's events", e);
                }
                engineWasDown = true;
                disconnectCount.incrementAndGet();
                TimeUnit.NANOSECONDS.sleep(delay.toNanos());
                delay = BACKOFF.next(delay);
            }
        } catch (InterruptedException e) {
            LOG.debug("No longer listening to the Docker Engine");
        }
    }

    private static String since() {
        return Long.toString(Instant.now().minus(EVENT_LOOKBACK).getEpochSecond());
    }

    /** Lists the running containers with one request, and inspects only the containers whose state may have changed. */
    private void resync(boolean engineWasDown) throws InterruptedException {
        if (engineWasDown) {
            LOG.info("The Docker Engine is available again");
        }
        List<ContainerLifecycle> watched =
                lifecyclesByTaskId.values().stream().flatMap(Set::stream).toList();
        Map<String, String> statusTextById = new HashMap<>();
        for (Container container : engine.call(client -> client.listContainersCmd()
                .withLabelFilter(List.of(OwnerLabels.NODE))
                .exec())) {
            statusTextById.put(container.getId(), container.getStatus());
        }
        for (ContainerLifecycle task : watched) {
            // A text such as "Up 5 minutes (healthy)"; empty if the container is not running.
            String statusText = statusTextById.getOrDefault(task.containerId(), "");
            if (!task.isRunning()) {
                if (!statusText.isEmpty()) {
                    task.onStartEvent();
                }
            } else if (!task.isInspected() || !statusText.startsWith("Up ") || statusText.contains("(unhealthy)")) {
                task.resync(engineWasDown);
            } else if (statusText.contains("(healthy)")) {
                task.onHealthy();
            }
        }
    }

    private void dispatch(Event event) {
        if (event.getActor() == null || event.getActor().getAttributes() == null || event.getAction() == null) {
            return;
        }
        Map<String, String> attributes = event.getActor().getAttributes();
        String taskId = attributes.getOrDefault(OwnerLabels.TASK, "");
        lifecyclesByTaskId.getOrDefault(taskId, Set.of()).forEach(task -> {
            if (task.task().nodeId().equals(attributes.get(OwnerLabels.NODE))) {
                deliver(task, event, attributes);
            }
        });
    }

    private static void deliver(ContainerLifecycle task, Event event, Map<String, String> attributes) {
        switch (event.getAction()) {
            case "start" -> task.onStartEvent();
            case "kill" -> task.signalled(attributes.getOrDefault("signal", ""));
            case "die" -> task.died(Integer.parseInt(attributes.getOrDefault("exitCode", "-1")), time(event));
            case "destroy" -> {
                // The event may belong to a container that the task's controller has replaced before the start.
                if (task.containerId().equals(event.getActor().getId())) {
                    task.onDestroyed();
                }
            }
            case "health_status: healthy" -> task.onHealthy();
            case "health_status: unhealthy" -> task.onUnhealthy();
            default ->
                LOG.trace("Event {} of {}", event.getAction(), task.task().name());
        }
    }

    private static Instant time(Event event) {
        return event.getTimeNano() == null ? Instant.MAX : Instant.ofEpochSecond(0, event.getTimeNano());
    }

    /** One connection to the event stream. */
    private final class EventStream implements ResultCallback<Event> {

        private final CountDownLatch open = new CountDownLatch(1);
        private final CountDownLatch end = new CountDownLatch(1);
        private volatile Closeable stream;
        private volatile boolean closeRequested;

        boolean awaitOpen() throws InterruptedException {
            open.await();
            return stream != null;
        }

        void awaitEnd() throws InterruptedException {
            end.await();
        }

        @Override
        public void onStart(Closeable started) {
            stream = started;
            open.countDown();
            if (closeRequested) {
                close();
            }
        }

        @Override
        public void onNext(Event event) {
            try {
                dispatch(event);
            } catch (RuntimeException e) {
                LOG.warn("Cannot handle event {}", event, e);
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (!closeRequested) {
                LOG.debug("The Docker Engine's event stream failed", failure);
            }
            onComplete();
        }

        @Override
        public void onComplete() {
            open.countDown();
            end.countDown();
        }

        @Override
        public void close() {
            closeRequested = true;
            try {
                if (stream != null) {
                    stream.close();
                }
            } catch (IOException e) {
                LOG.debug("Cannot close the Docker Engine's event stream", e);
            }
        }
    }
}
