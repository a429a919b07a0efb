package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.plugin.NodeResourceCache;
import org.skep.agent.plugin.PluginReconciler;
import org.skep.agent.secret.SecretsDirectory;
import org.skep.agent.session.NodeDescriber;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.upgrade.VersionReconciler;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;

/** Sets up a worker with a fake manager, fake drivers and a manual clock. */
public abstract class WorkerTestBase {

    static final SwarmMembership MEMBERSHIP = new SwarmMembership("node1", "cluster1");

    @TempDir
    Path stateDir;

    /** Stands in for a tmpfs. */
    @TempDir
    Path memory;

    public final FakeHost host = new FakeHost();

    final FakeManager manager = new FakeManager();

    final List<SessionMessage> facts = new CopyOnWriteArrayList<>();

    final List<SessionMessage> lastingFacts = new CopyOnWriteArrayList<>();

    final FakeVolumes nfs = new FakeVolumes();

    final FakeNetworks bridge = new FakeNetworks();

    /** The time of the node's health checks. */
    final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);

    DriverRegistry drivers;

    TestLoop loop;

    NetworkMapCache networks;

    ExecutorService workers;

    PluginReconciler plugins;

    VersionReconciler version;

    Worker worker;

    public record FakeNodeRuntime(RuntimeDriver driver) implements NodeRuntime {
        @Override
        public String name() {
            return "fake";
        }
    }

    @BeforeEach
    void start() {
        renewDrivers();
        launch();
    }

    void renewDrivers() {
        drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
    }

    void launch() {
        loop = new TestLoop();
        networks = new NetworkMapCache(stateDir, MEMBERSHIP, loop);
        workers = Executors.newCachedThreadPool();
        plugins = new PluginReconciler(loop, workers);
        version = new VersionReconciler(config().version(), loop, workers);
        worker = new Worker(
                stateDir,
                new SecretsDirectory(() -> memory, MEMBERSHIP.nodeId()),
                MEMBERSHIP,
                drivers,
                networks,
                new NodeDescriber(
                        config(), drivers, networks::containers, () -> true, plugins::state, version::state, now::get),
                plugins,
                new NodeResourceCache(),
                version,
                List.of(),
                loop,
                workers,
                Clock.systemUTC(),
                () -> 1.0,
                (message, lasting) -> {
                    facts.add(message);
                    if (lasting) {
                        lastingFacts.add(message);
                    }
                });
        TestLoop current = loop;
        Worker started = worker;
        drivers.onChange(() -> current.execute(started::driversChanged));
        loop.execute(worker::start);
        loop.execute(() -> started.setDispatcher(Optional.of(manager)));
    }

    /** Simulates a daemon stop, which ends all threads. */
    @AfterEach
    void close() throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            worker.close();
            done.complete(null);
        });
        done.get(60, TimeUnit.SECONDS);
        networks.close();
        workers.shutdownNow();
        assertThat(workers.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    }

    void restart() throws Exception {
        close();
        start();
    }

    void await(String taskId, TaskState state) {
        try {
            eventually(taskId + " is " + state, () -> manager.state(taskId) == state);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; it is " + manager.status(taskId), e);
        }
    }

    public static Task task(String id) {
        return task(id, container -> container);
    }

    static Task task(String id, UnaryOperator<ContainerSpec.Builder> container) {
        return Task.newBuilder()
                .setId(id)
                .setServiceId("s1")
                .setNodeId("node1")
                .setSlot(1)
                .setServiceAnnotations(Annotations.newBuilder().setName("web"))
                .setDesiredState(TaskState.RUNNING)
                .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED))
                .setSpec(TaskSpec.newBuilder()
                        .setContainer(container.apply(ContainerSpec.newBuilder().setImage("any"))))
                .build();
    }

    static Mount volume(String name, String target) {
        return Mount.newBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource(name)
                .setTarget(target)
                .setVolumeOptions(Mount.VolumeOptions.newBuilder()
                        .setDriverConfig(Driver.newBuilder().setName("nfs")))
                .build();
    }

    static NetworkAttachment network(String name) {
        return NetworkAttachment.newBuilder()
                .setNetwork(Network.newBuilder()
                        .setId(name + "-id")
                        .setDriverState(Driver.newBuilder().setName("bridge"))
                        .setSpec(NetworkSpec.newBuilder()
                                .setAnnotations(Annotations.newBuilder().setName(name))))
                .build();
    }

    public NodeConfig config() {
        return config(Optional.empty());
    }

    NodeConfig config(Optional<String> dockerHost) {
        return new NodeConfig(
                "0.1.0",
                stateDir,
                "host1",
                InetSocketAddress.createUnresolved("127.0.0.1", 8022),
                NodeConfig.RuntimeChoice.AUTO,
                dockerHost,
                Map.of("zone", "a"),
                NodeConfig.LogLevel.INFO);
    }
}
