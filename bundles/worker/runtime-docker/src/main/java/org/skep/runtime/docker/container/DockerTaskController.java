package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.AnonymousMount;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.ImageVolumeOptions;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.ProcessTable;
import org.skep.api.runtime.ProcessTree;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskFile;
import org.skep.api.runtime.TaskRuntimeStatus;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.text.FailureText;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.skep.runtime.docker.image.ImagePuller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Controls a task as one container, which is named after the task. */
public final class DockerTaskController implements TaskController {

    private static final Logger LOG = LoggerFactory.getLogger(DockerTaskController.class);
    /**
     * Creation is retried, because between two requests the image may be removed, or a container with the same name may
     * be created or removed.
     */
    private static final int MAX_CREATE_ATTEMPTS = 4;

    /** The label of a task whose image Compose has already pulled or built. Such an image is not pulled again. */
    private static final String COMPOSE_IMAGE_LABEL = "com.docker.compose.image";

    /**
     * Matches the engine's warning that a resource limit was discarded. The engine also warns of "discarded" ports on
     * the host network, which is harmless.
     */
    private static final Pattern LIMIT_DISCARDED_WARNING = Pattern.compile("(?i)\\blimit.*\\bdiscarded\\b");

    /** Engine 25.0. */
    private static final String SEVERAL_NETWORKS_API = "1.44";

    /** This warning is not logged. Newer engines deprecate the MacAddress field, but older engines need it. */
    private static final String MAC_ADDRESS_WARNING = "MacAddress field is now deprecated";

    private final TaskDescription task;
    private final ApiSocket apiSocket;
    private final ContainerCreateRequest request;
    private final EngineGateway engine;
    private final ImagePuller images;
    private final ContainerEventMonitor events;
    private final LogSizeLimiter logLimiter;
    private final ResolverFiles resolverFiles;
    private final SelinuxLabeler labeler;
    private final ImageProbe imageProbe;
    private final ContainerLifecycle lifecycle;
    private final ContainerSessions sessions;
    /** Whether the container is reused from an earlier task, and this task has not started it yet. */
    private boolean resumePending;

    /**
     * @param apiSocket replaces mounts of the engine's socket
     * @param inspectExecutor runs requests that return quickly
     * @param stopExecutor runs requests that wait for a container to stop
     */
    public DockerTaskController(
            TaskDescription task,
            ApiSocket apiSocket,
            EngineGateway engine,
            ImagePuller images,
            ContainerEventMonitor events,
            LogSizeLimiter logLimiter,
            ResolverFiles resolverFiles,
            SelinuxLabeler labeler,
            ImageProbe imageProbe,
            Executor inspectExecutor,
            Executor stopExecutor) {
        this.task = task;
        this.apiSocket = apiSocket;
        this.request = new ContainerCreateRequest(task, apiSocket::substitute);
        this.engine = engine;
        this.images = images;
        this.events = events;
        this.logLimiter = logLimiter;
        this.resolverFiles = resolverFiles;
        this.labeler = labeler;
        this.imageProbe = imageProbe;
        this.lifecycle = new ContainerLifecycle(task, engine, inspectExecutor, stopExecutor, this::stop);
        this.sessions = new ContainerSessions(task.name(), engine, lifecycle);
    }

    @Override
    public void prepare() throws InterruptedException {
        prepare(ImageVolumeOptions.NONE);
    }

    @Override
    public void prepare(ImageVolumeOptions imageVolumes) throws InterruptedException {
        if (!lifecycle.containerId().isEmpty()) {
            return;
        }
        events.watch(lifecycle);
        engine.require(request.requirements());
        if (!task.container().resumes().isEmpty() && resume()) {
            return;
        }
        if (!task.container().labels().containsKey(COMPOSE_IMAGE_LABEL)) {
            images.refresh(task.container().image(), task.container().registryAuth());
        }
        for (int attempt = 1; ; attempt++) {
            try {
                create(new ImageVolumeMounts(task, imageVolumes, engine, imageProbe));
                return;
            } catch (ConflictException e) {
                if (adoptExisting()) {
                    return;
                }
                if (attempt == MAX_CREATE_ATTEMPTS) {
                    throw EngineErrors.taskFailure("CONTAINER_NAME_TAKEN", e);
                }
            } catch (NotFoundException e) {
                if (attempt == MAX_CREATE_ATTEMPTS || !EngineErrors.isMissingImage(e)) {
                    throw EngineErrors.createFailure(task.container(), e);
                }
                if (adoptExisting()) {
                    return;
                }
                images.pull(task.container().image(), task.container().registryAuth());
            } catch (DockerException e) {
                throw EngineErrors.createFailure(task.container(), e);
            }
        }
    }

    /**
     * Reuses the container of an earlier task, with its writable layer.
     *
     * @return false if that is not possible, and a new container is needed
     */
    private boolean resume() throws InterruptedException {
        String id = task.container().resumes();
        try {
            ContainerSnapshot container =
                    new ContainerSnapshot(engine.call(client -> engine.raw().inspect("containers", id)));
            // An earlier attempt may have started the container without completing the rename.
            boolean startedButNotRenamed = container.name().equals(temporaryName()) && !container.hasEnded();
            if (startedButNotRenamed) {
                rename(id, task.name());
            }
            if (startedButNotRenamed || container.name().equals(task.name())) {
                return adoptExisting();
            }
            if (!container.hasEnded() || !container.isOnNode(task.nodeId()) || !apiSocket.prepareRestart(container)) {
                return false;
            }
            // Reconnect the container, because the networks may have been recreated since the container last ran.
            for (String network : container.networks()) {
                engine.call(client -> client.disconnectFromNetworkCmd()
                        .withNetworkId(network)
                        .withContainerId(id)
                        .withForce(true)
                        .exec());
            }
            connect(id, request.networks());
            resolverFiles.beforeStart(task, container.originalTaskId(), id);
            resumePending = true;
            lifecycle.onCreated(id);
            return true;
        } catch (DockerException e) {
            LOG.info(
                    "Task {} gets a new container: {}",
                    task.name(),
                    FailureText.describe(EngineErrors.toLine(e), "task inspect " + task.id()));
            return false;
        }
    }

    /**
     * Starts a reused container. The container gets the task's name only after it has started. Otherwise, after a
     * daemon restart, the container's earlier run could be mistaken for this task's run.
     */
    private void startResumed(String id) throws InterruptedException {
        ContainerSnapshot container = find(id).orElseThrow(this::containerLost);
        // These steps are idempotent, because an earlier attempt may have completed them before the engine became
        // unavailable.
        events.unwatch(lifecycle);
        events.revoke(container.originalTaskId());
        watchEvents(container);
        if (!container.name().equals(temporaryName())) {
            rename(id, temporaryName());
        }
        startContainer(id);
        rename(id, task.name());
        resumePending = false;
    }

    /**
     * The name of a reused container during startup. Like the final name, this name ends with the task ID, which
     * {@code DockerRuntime.retain} uses to find the container's task.
     */
    private String temporaryName() {
        return "starting." + task.name();
    }

    private void rename(String id, String name) throws InterruptedException {
        try {
            engine.call(client -> client.renameContainerCmd(id).withName(name).exec());
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("CONTAINER_NOT_STARTED", e);
        }
    }

    private void watchEvents(ContainerSnapshot container) {
        events.unwatch(lifecycle);
        lifecycle.setEventTaskId(container.originalTaskId());
        events.watch(lifecycle);
    }

    /**
     * Creates the container with all its networks if possible, because Engine 28 applies the MAC address of an endpoint
     * only at creation. Engines before 25.0 accept only one network at creation, so the other networks are connected
     * afterwards.
     */
    private void create(ImageVolumeMounts imageMounts) throws InterruptedException {
        boolean allAtOnce = engine.supportsApi(SEVERAL_NETWORKS_API);
        Map<Boolean, List<NetworkConnection>> networksByJoinAtCreation = request.networks().stream()
                .collect(Collectors.partitioningBy(
                        network -> allAtOnce || network.equals(task.networks().get(0))));

        LogDriver log = logLimiter.apply(task);
        JsonNode body = request.body(networksByJoinAtCreation.get(true), log);
        if (!request.networks().isEmpty()) {
            resolverFiles.beforeCreation(task, body.withObjectProperty("HostConfig"));
        }
        List<Path> ownFiles = ownFiles();
        labeler.beforeCreation(ownFiles);
        String id = createContainer(request.path(), body, imageMounts);
        connect(id, networksByJoinAtCreation.get(false));
        resolverFiles.beforeStart(task, task.id(), id);
        labeler.afterCreation(id, ownFiles);
        lifecycle.onCreated(id);
    }

    /** Returns the ID of the container. Only a created container shows the volumes of the image that it really uses. */
    private String createContainer(String path, JsonNode body, ImageVolumeMounts imageMounts)
            throws InterruptedException {
        while (true) {
            JsonNode withMounts = body.deepCopy();
            imageMounts.addTo(withMounts.withObjectProperty("HostConfig"));
            JsonNode created = engine.call(client -> engine.raw().post(path, withMounts));
            String id = created.path("Id").asText();
            if (!imageMounts.mayApply()
                    || !imageMounts.addMissing(ContainerVolumes.of(find(id).orElseThrow(this::containerLost)))) {
                checkWarnings(id, created.path("Warnings"));
                return id;
            }
            removeContainer(id);
        }
    }

    @Override
    public List<AnonymousMount> anonymousMounts(Set<String> declaredTargets) throws InterruptedException {
        Optional<ContainerVolumes> container = volumes();
        if (container.isEmpty()) {
            return List.of();
        }
        Set<String> targets = new TreeSet<>(declaredTargets);
        targets.addAll(container.get().imageTargets());
        List<AnonymousMount> mounts = new ArrayList<>();
        for (String target : targets) {
            mounts.add(new AnonymousMount(
                    target,
                    container.get().volumeNames().getOrDefault(target, ""),
                    imageProbe.hasFiles(task, container.get().imageId(), target)));
        }
        return mounts;
    }

    @Override
    public Set<String> nestedVolumes() {
        Set<String> targets = new TreeSet<>(
                volumes().map(ContainerVolumes::mountedImageTargets).orElse(Set.of()));
        task.container().mounts().forEach(mount -> targets.remove(ContainerVolumes.normalize(mount.target())));
        return targets;
    }

    @Override
    public Set<String> imageVolumeMounts() {
        Set<String> targets = new TreeSet<>(
                volumes().map(ContainerVolumes::mountedImageTargets).orElse(Set.of()));
        targets.removeAll(nestedVolumes());
        return targets;
    }

    private Optional<ContainerVolumes> volumes() {
        return lifecycle.volumes().or(() -> id().flatMap(this::find).map(ContainerVolumes::of));
    }

    /** The mounted files that Skep has created for this task. */
    private List<Path> ownFiles() {
        return Stream.concat(task.container().files().stream().map(TaskFile::source), resolverFiles.of(task.id()))
                .toList();
    }

    private void connect(String id, List<NetworkConnection> networks) throws InterruptedException {
        for (NetworkConnection network : networks) {
            ObjectNode body = JsonNodeFactory.instance.objectNode().put("Container", id);
            body.set("EndpointConfig", new EndpointSettingsMapper(network).json());
            String path = "/networks/" + URLEncoder.encode(network.runtimeName(), StandardCharsets.UTF_8) + "/connect";
            engine.call(client -> engine.raw().post(path, body));
        }
    }

    /** If the kernel does not support a limit, the engine drops it with only a warning. Reject the task instead. */
    private void checkWarnings(String id, JsonNode warnings) {
        for (JsonNode warning : warnings) {
            String line = EngineErrors.toLine(warning.asText());
            if (LIMIT_DISCARDED_WARNING.matcher(line).find()) {
                removeContainer(id);
                throw SkepException.resource(
                        "LIMIT_UNSUPPORTED",
                        "the Docker Engine cannot enforce the limits of this task: " + line,
                        "remove the limit, or run the task on another node; \"doctor\" names the cause",
                        null);
            }
            if (!line.contains(MAC_ADDRESS_WARNING)) {
                LOG.warn("Docker Engine warning for task {}: {}", task.name(), line);
            }
        }
    }

    /**
     * Adopts the container from a previous daemon run if it was started. A container that never started may be
     * incomplete, and is removed.
     *
     * @return whether a container was adopted
     */
    private boolean adoptExisting() {
        Optional<ContainerSnapshot> found = find();
        if (found.isEmpty()) {
            return false;
        }
        ContainerSnapshot container = found.get();
        if (!container.belongsTo(task)) {
            throw SkepException.state(
                    "CONTAINER_NAME_TAKEN",
                    "the Docker Engine has a container named " + task.name() + " that is not Skep's",
                    "remove or rename it");
        }
        if (container.neverRan()) {
            removeContainer(container.id());
            return false;
        }
        adopt(container);
        return true;
    }

    @Override
    public void start() throws InterruptedException {
        events.watch(lifecycle);
        if (lifecycle.containerId().isEmpty() && !adoptExisting()) {
            throw containerLost();
        }
        // A container that exited before the engine responded to an earlier start must not run again.
        if (!lifecycle.isStarted() && !lifecycle.hasEnded()) {
            launch();
        }
        lifecycle.onStarted();
        sessions.onStarted();
        lifecycle.awaitHealthy();
    }

    private void launch() throws InterruptedException {
        try {
            if (request.waitsForAttach()) {
                sessions.awaitAttach();
            }
            if (resumePending) {
                startResumed(lifecycle.containerId());
            } else {
                startContainer(lifecycle.containerId());
            }
        } catch (SkepException e) {
            if (!e.code().equals(RuntimeDriver.UNAVAILABLE)) {
                sessions.onStartFailed(e.getMessage());
            }
            throw e;
        }
    }

    private void startContainer(String id) throws InterruptedException {
        try {
            engine.call(client -> client.startContainerCmd(id).exec());
        } catch (NotModifiedException e) {
            LOG.debug("Task {} is running already", task.name());
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("CONTAINER_NOT_STARTED", e);
        }
    }

    @Override
    public boolean adopt() {
        if (lifecycle.isStarted()) {
            return !lifecycle.containerId().isEmpty();
        }
        Optional<ContainerSnapshot> found = find().filter(container -> container.belongsTo(task));
        if (found.isEmpty() || found.get().neverRan()) {
            return false;
        }
        adopt(found.get());
        return true;
    }

    private void adopt(ContainerSnapshot container) {
        watchEvents(container);
        lifecycle.onAdopted(container);
        if (apiSocket.hasDeadSocket(container) && !container.hasEnded()) {
            LOG.info("Replacing task {}, because the API socket that it mounted is closed", task.name());
            lifecycle.replace(
                    "it was replaced, because the API socket that it mounted was closed when skepd restarted",
                    () -> stopContainer(container.id()));
        } else {
            // Inspect the container again, because the container may have exited before event watching began.
            lifecycle.resync(/* engineWasDown= */ false);
        }
    }

    @Override
    public CompletionStage<TaskExit> exited() {
        return lifecycle.exited();
    }

    @Override
    public void stop() throws InterruptedException {
        Optional<String> id = id();
        if (id.isEmpty()) {
            return;
        }
        lifecycle.stopping();
        stopContainer(id.get());
    }

    private void stopContainer(String id) throws InterruptedException {
        try {
            int seconds = ContainerCreateRequest.stopTimeoutSeconds(task.container());
            engine.call(
                    client -> client.stopContainerCmd(id).withTimeout(seconds).exec());
        } catch (NotModifiedException | NotFoundException e) {
            LOG.debug("Task {} has ended already", task.name());
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("CONTAINER_NOT_STOPPED", e);
        }
        lifecycle.confirmExit();
    }

    @Override
    public void kill() {
        Optional<String> id = id();
        if (id.isEmpty()) {
            return;
        }
        lifecycle.stopping();
        try {
            engine.callUninterruptibly(
                    client -> client.killContainerCmd(id.get()).exec());
        } catch (NotFoundException | ConflictException e) {
            LOG.debug("Task {} has ended already", task.name());
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("CONTAINER_NOT_KILLED", e);
        }
    }

    @Override
    public void remove() {
        remove(/* withVolumes= */ true);
    }

    @Override
    public void remove(Set<String> keptVolumes) {
        remove(/* withVolumes= */ false);
    }

    private void remove(boolean withVolumes) {
        id().ifPresent(id -> {
            removeContainer(id, withVolumes);
            resolverFiles.delete(lifecycle.eventTaskId());
        });
        lifecycle.onRemoved();
        events.unwatch(lifecycle);
    }

    private void removeContainer(String id) {
        removeContainer(id, /* withVolumes= */ true);
    }

    private void removeContainer(String id, boolean withVolumes) {
        try {
            if (withVolumes) {
                EngineVolumes.discardContainer(engine, id);
            } else {
                engine.callUninterruptibly(
                        client -> client.removeContainerCmd(id).withForce(true).exec());
            }
        } catch (NotFoundException e) {
            LOG.debug("The container of task {} is gone already", task.name());
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("CONTAINER_NOT_REMOVED", e);
        }
    }

    @Override
    public TaskRuntimeStatus status() {
        return lifecycle.status();
    }

    @Override
    public LogFollower logs(LogOptions options, LogSink sink) {
        return sessions.logs(id(), options, sink);
    }

    @Override
    public Exec exec(ExecOptions options, ExecSink sink) {
        return sessions.exec(options, sink);
    }

    @Override
    public Exec attach(ExecOptions options, ExecSink sink) {
        return sessions.attach(options, sink);
    }

    @Override
    public Optional<TaskUsage> usage() {
        return sessions.usage();
    }

    @Override
    public ProcessTable processes(String options) throws InterruptedException {
        return sessions.processes(options);
    }

    @Override
    public Optional<ProcessTree> processTree() {
        return id().flatMap(this::find).flatMap(ContainerProcesses::of);
    }

    @Override
    public void close() {
        events.unwatch(lifecycle);
        sessions.close();
    }

    private SkepException containerLost() {
        return SkepException.external("CONTAINER_LOST", "the container of task " + task.name() + " is gone", "", null);
    }

    /**
     * Finds the container with this task's name or temporary name, even if Skep did not create the container.
     *
     * @throws SkepException if the engine is unavailable
     */
    private Optional<ContainerSnapshot> find() {
        Optional<ContainerSnapshot> found = find(task.name());
        return found.isPresent() || task.container().resumes().isEmpty() ? found : find(temporaryName());
    }

    private Optional<ContainerSnapshot> find(String name) {
        try {
            return Optional.of(new ContainerSnapshot(
                    engine.callUninterruptibly(client -> engine.raw().inspect("containers", name))));
        } catch (NotFoundException e) {
            return Optional.empty();
        } catch (DockerException e) {
            throw EngineErrors.taskFailure(RuntimeDriver.UNAVAILABLE, e);
        }
    }

    private Optional<String> id() {
        String known = lifecycle.containerId();
        return known.isEmpty()
                ? find().filter(container -> container.belongsTo(task)).map(ContainerSnapshot::id)
                : Optional.of(known);
    }
}
