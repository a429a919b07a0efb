package org.skep.runtime.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.DiskConsumer;
import org.skep.api.runtime.FileOwner;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.util.Threads;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.skep.runtime.docker.client.EngineInfo;
import org.skep.runtime.docker.client.EngineSettingsReader;
import org.skep.runtime.docker.client.ManagedPlugins;
import org.skep.runtime.docker.container.ApiSocket;
import org.skep.runtime.docker.container.ContainerEventMonitor;
import org.skep.runtime.docker.container.DockerTaskController;
import org.skep.runtime.docker.container.EngineDiskUsage;
import org.skep.runtime.docker.container.EngineLogDefaults;
import org.skep.runtime.docker.container.EngineVolumes;
import org.skep.runtime.docker.container.ImageProbe;
import org.skep.runtime.docker.container.LogSizeLimiter;
import org.skep.runtime.docker.container.OwnerLabels;
import org.skep.runtime.docker.container.ResolverFiles;
import org.skep.runtime.docker.container.SelinuxLabeler;
import org.skep.runtime.docker.image.ImageCleanupTimer;
import org.skep.runtime.docker.image.ImageDirectory;
import org.skep.runtime.docker.image.ImagePuller;
import org.skep.runtime.docker.image.LocalImageTags;
import org.skep.runtime.docker.image.PulledImages;
import org.skep.runtime.docker.image.RegistryClient;
import org.skep.runtime.docker.image.SwarmImageTransfer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks as containers of a Docker Engine. The driver identifies its containers by label, and never touches other
 * containers.
 */
@Component(service = RuntimeDriver.class, property = "skep.driver=docker")
public final class DockerRuntime implements RuntimeDriver {

    private static final Logger LOG = LoggerFactory.getLogger(DockerRuntime.class);

    /** A pull fails after this long without progress, such as when packets to the registry are dropped. */
    private static final Duration PULL_IDLE_TIMEOUT = Duration.ofSeconds(90);

    private static final long CLOSE_TIMEOUT_SECONDS = 2;
    /** Registry queries have a shorter timeout than pulls. */
    private static final Duration REGISTRY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration INFO_TIMEOUT = Duration.ofSeconds(5);
    private static final int INSPECT_THREADS = 8;
    private static final int REGISTRY_THREADS = 16;
    private static final int STOP_THREADS = 64;

    private final ApiSocket apiSocket;
    private final ResolverFiles resolverFiles;

    private final Duration infoTimeout;
    private final Duration registryTimeout;
    private final EngineGateway engine;
    private final SwarmImageTransfer swarmImages;
    private final Optional<PulledImages> pulledImages;
    private final ImageDirectory imageDirectory;
    private final Optional<String> publishAddress;
    private final ImagePuller images;
    private final ImageProbe imageProbe;
    private final ContainerEventMonitor events;
    private final EngineLogDefaults logDefaults;
    private final ExecutorService inspectExecutor = Threads.pool("docker-tasks", INSPECT_THREADS);

    /** A separate pool, so that slow registries do not delay tasks. */
    private final ExecutorService registryExecutor = Threads.pool("docker-tasks", REGISTRY_THREADS);

    private final ExecutorService stopExecutor = Threads.pool("docker-tasks", STOP_THREADS);
    private final ExecutorService probeExecutor = Threads.pool("docker-tasks", 1);

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile SwarmMembership membership;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile SwarmRegistry registry;

    /** From the engine's last response. */
    private volatile List<Path> dataDirectories = List.of();

    @Activate
    public DockerRuntime(
            @Reference NodeConfig config, @Reference EngineClient client, @Reference ImageCleanupTimer cleanup) {
        this(
                client,
                EngineAddress.of(config),
                Optional.empty(),
                INFO_TIMEOUT,
                REGISTRY_TIMEOUT,
                ApiSocket.of(config),
                Optional.of(config.stateDir().resolve("containers"))
                        .filter(any -> EngineAddress.of(config).isLocal()),
                cleanup.pulledImages(),
                ImageDirectory.of(config),
                config.publishAddress());
    }

    /**
     * @param infoTimeout the timeout for the engine's info request
     * @param registryTimeout the timeout for registry queries
     */
    public DockerRuntime(
            EngineClient client,
            EngineAddress address,
            Optional<SwarmMembership> membership,
            Duration infoTimeout,
            Duration registryTimeout) {
        this(
                client,
                address,
                membership,
                infoTimeout,
                registryTimeout,
                ApiSocket.NONE,
                Optional.empty(),
                Optional.empty(),
                ImageDirectory.DEFAULT,
                Optional.empty());
    }

    private DockerRuntime(
            EngineClient client,
            EngineAddress address,
            Optional<SwarmMembership> membership,
            Duration infoTimeout,
            Duration registryTimeout,
            ApiSocket apiSocket,
            Optional<Path> resolverDirectory,
            Optional<PulledImages> pulledImages,
            ImageDirectory imageDirectory,
            Optional<String> publishAddress) {
        this.publishAddress = publishAddress;
        this.pulledImages = pulledImages;
        this.imageDirectory = imageDirectory;
        this.apiSocket = apiSocket;
        resolverFiles = resolverDirectory
                .map(directory -> new ResolverFiles(
                        Optional.of(Path.of("/")), new EngineSettingsReader(), directory, this::onHost))
                .orElse(ResolverFiles.UNCHANGED);
        this.infoTimeout = infoTimeout;
        this.registryTimeout = registryTimeout;
        this.membership = membership.orElse(null);
        engine = new EngineGateway(client, address);
        swarmImages = new SwarmImageTransfer(engine, () -> Optional.ofNullable(registry));
        images = new ImagePuller(engine, PULL_IDLE_TIMEOUT, swarmImages, pulledImages);
        imageProbe = new ImageProbe(engine);
        events = new ContainerEventMonitor(engine);
        logDefaults = new EngineLogDefaults(engine, events, probeExecutor);
    }

    /** Not a constructor, because Declarative Services tries each public constructor with three parameters. */
    public static DockerRuntime of(EngineClient client, EngineAddress address, Optional<SwarmMembership> membership) {
        return new DockerRuntime(client, address, membership, INFO_TIMEOUT, REGISTRY_TIMEOUT);
    }

    /** Releases all resources. Containers keep running. */
    @Deactivate
    public void close() throws InterruptedException {
        events.close();
        inspectExecutor.shutdownNow();
        registryExecutor.shutdownNow();
        stopExecutor.shutdownNow();
        probeExecutor.shutdownNow();
        inspectExecutor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        stopExecutor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        probeExecutor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public RuntimeInfo info() {
        engine.renegotiate();
        EngineInfo info = engineInfo();
        if (engine.address().isLocal()) {
            dataDirectories = imageDirectory.dataDirectories(info.info());
        }
        return info.toRuntimeInfo(new ManagedPlugins(get("/plugins")));
    }

    @Override
    public List<Path> dataDirectories() {
        return dataDirectories;
    }

    @Override
    public List<DiskConsumer> diskConsumers() {
        List<Path> directories = dataDirectories;
        if (directories.isEmpty()) {
            return List.of();
        }
        EngineDiskUsage usage = new EngineDiskUsage(directories.get(0), directories.getLast());
        List<DiskConsumer> consumers = new ArrayList<>(usage.logs(get("/containers/json?all=1")));
        try {
            consumers.addAll(usage.data(get("/system/df")));
        } catch (SkepException | DockerException e) {
            // The engine reads all files for this request, which can take minutes.
            LOG.warn("Cannot measure the engine's images and volumes: {}", e.getMessage());
        }
        return consumers;
    }

    private JsonNode get(String path) {
        return callWithTimeout(
                inspectExecutor,
                infoTimeout,
                () -> engine.call(client -> engine.raw().get(path, Map.of())),
                engine::unavailable);
    }

    @Override
    public Optional<RuntimeVolumes> volumes() {
        return Optional.of(new EngineVolumes(
                engine, query -> callWithTimeout(inspectExecutor, infoTimeout, query, engine::unavailable)));
    }

    @Override
    public FileOwner onHost(FileOwner owner) {
        return engineInfo().onHost(owner);
    }

    private EngineInfo engineInfo() {
        return new EngineInfo(get("/info"));
    }

    @Override
    public Optional<ResolvedImage> resolve(String image, String registryAuth) {
        engine.probe();
        return Optional.of(callWithTimeout(
                registryExecutor,
                registryTimeout,
                () -> SwarmImageName.hasHost(image)
                        ? swarmImages.resolve(image)
                        : new RegistryClient(engine).resolve(image, registryAuth),
                DockerRuntime::registryUnavailable));
    }

    @Override
    public void pullIfMissing(String image, String registryAuth) throws InterruptedException {
        images.pullIfMissing(image, registryAuth);
    }

    @Override
    public Set<String> localImages() {
        return callWithTimeout(
                inspectExecutor,
                infoTimeout,
                () -> LocalImageTags.of(
                        engine.call(client -> engine.raw().get("/images/json", Map.of())), pulledImages),
                engine::unavailable);
    }

    @Override
    public Optional<RegistryCredentials> verify(RegistryCredentials credentials) {
        engine.probe();
        return Optional.of(callWithTimeout(
                registryExecutor,
                registryTimeout,
                () -> new RegistryClient(engine).verify(credentials),
                DockerRuntime::registryUnavailable));
    }

    private static SkepException registryUnavailable(String reason, Exception cause) {
        return SkepException.external("REGISTRY_SILENT", "the registry does not answer: " + reason, "", cause);
    }

    /** A hung engine or registry accepts connections but never responds, so queries need a timeout. */
    private static <T> T callWithTimeout(
            ExecutorService pool,
            Duration timeout,
            Callable<T> request,
            BiFunction<String, Exception, SkepException> onTimeout) {
        Future<T> response = pool.submit(request);
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw onTimeout.apply("no answer in " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw onTimeout.apply("the request was interrupted", e);
        } finally {
            response.cancel(true);
        }
    }

    @Override
    public TaskController controller(TaskDescription task) {
        // If a task mounts the engine's socket, the mount is normally redirected to Skep's API socket. That socket can
        // become unusable when skepd restarts, and the task must then be replaced. A task with the ONCE label is never
        // replaced, so its mount is not redirected.
        ApiSocket socket = task.labels().containsKey(ContainerLabels.ONCE) ? ApiSocket.NONE : apiSocket;
        return new DockerTaskController(
                publishAddress.map(address -> publishOn(address, task)).orElse(task),
                socket,
                engine,
                images,
                events,
                new LogSizeLimiter(logDefaults),
                resolverFiles,
                new SelinuxLabeler(engine, Path.of("/")),
                imageProbe,
                inspectExecutor,
                stopExecutor);
    }

    /** A port for which the user has chosen an address keeps that address. */
    private static TaskDescription publishOn(String address, TaskDescription task) {
        List<PublishedPort> ports = task.ports().stream()
                .map(port -> port.address().isEmpty()
                        ? new PublishedPort(port.protocol(), port.target(), port.published(), address)
                        : port)
                .toList();
        return new TaskDescription(
                task.id(),
                task.name(),
                task.serviceId(),
                task.serviceName(),
                task.nodeId(),
                task.container(),
                task.limits(),
                ports,
                task.networks(),
                task.labels());
    }

    @Override
    public void retain(Set<String> taskIds) {
        SwarmMembership currentMembership = membership;
        if (currentMembership == null) {
            LOG.debug("This node is not in a swarm, so it owns no containers");
            return;
        }
        List<Container> owned = engine.callUninterruptibly(client -> client.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(Map.of(OwnerLabels.NODE, currentMembership.nodeId()))
                .exec());
        owned.stream()
                .filter(container -> !taskIds.contains(container.getLabels().getOrDefault(OwnerLabels.TASK, "")))
                .filter(container ->
                        Arrays.stream(container.getNames()).noneMatch(name -> isNamedAfterTask(taskIds, name)))
                .filter(container -> !List.of(container.getNames()).contains("/" + logDefaults.probeName()))
                .forEach(this::remove);
        Set<String> creators = owned.stream()
                .map(container -> container.getLabels().get(OwnerLabels.TASK))
                .collect(Collectors.toSet());
        resolverFiles.delete(id -> !taskIds.contains(id) && !creators.contains(id));
    }

    /**
     * Whether the container name ends with one of the task IDs. A reused container has the labels of the first task
     * that used the container, but the name of the current task.
     */
    private static boolean isNamedAfterTask(Set<String> taskIds, String name) {
        return taskIds.contains(name.substring(name.lastIndexOf('.') + 1));
    }

    private void remove(Container container) {
        LOG.info(
                "Removing container {}, which belongs to no task of this node", String.join(" ", container.getNames()));
        try {
            if (container.getState().equals("created")) {
                EngineVolumes.discardContainer(engine, container.getId());
            } else {
                engine.callUninterruptibly(client -> client.removeContainerCmd(container.getId())
                        .withForce(true)
                        .exec());
            }
        } catch (NotFoundException e) {
            LOG.debug("Container {} is already removed", container.getId());
        } catch (DockerException e) {
            LOG.warn("Cannot remove container {}: {}", container.getId(), EngineErrors.toLine(e));
        }
    }
}
