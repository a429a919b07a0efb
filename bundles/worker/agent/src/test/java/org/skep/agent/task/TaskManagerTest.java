package org.skep.agent.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.agent.log.LogArchive;
import org.skep.agent.log.LogArchiver;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.secret.SecretCache;
import org.skep.agent.secret.SecretRenderer;
import org.skep.agent.secret.SecretsDirectory;
import org.skep.agent.secret.TaskSecretFiles;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.state.TaskStateStore;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.volume.KeptVolumeStore;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.worker.WorkerTask;
import org.skep.store.loop.Loop;
import org.skep.template.task.TaskTemplates;

/** Tests updates that arrive after an action has finished, but before the loop handles its outcome. */
class TaskManagerTest {

    @TempDir
    Path stateDir;

    private final FakeHost host = new FakeHost();
    private final QueueLoop loop = new QueueLoop();
    private boolean removed;
    private TaskManager manager;

    private record FakeNodeRuntime(RuntimeDriver driver) implements NodeRuntime {
        @Override
        public String name() {
            return "fake";
        }
    }

    @BeforeEach
    void start() {
        DriverRegistry drivers = new DriverRegistry(config());
        drivers.setRuntime(new FakeNodeRuntime(new FakeRuntimeDriver(host)));
        WorkerTask record = WorkerTask.newBuilder()
                .setTask(Task.newBuilder()
                        .setId("t1")
                        .setSpec(TaskSpec.newBuilder()
                                .setContainer(ContainerSpec.newBuilder().setImage("any")))
                        .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED))
                        .setDesiredState(TaskState.RUNNING))
                .build();
        NetworkMapCache networks = new NetworkMapCache(stateDir, new SwarmMembership("node1", "cluster1"), loop);
        manager = new TaskManager(
                new TaskContext(
                        loop,
                        new DirectExecutor(),
                        Clock.systemUTC(),
                        drivers,
                        new TaskAttachments(drivers, networks, new KeptVolumeStore(stateDir, () -> {}), () -> false),
                        networks,
                        new TemplateExpander(TaskManagerTest::nodeFields),
                        new TaskSecretFiles(
                                new SecretsDirectory(() -> stateDir, "node1"),
                                drivers,
                                new SecretRenderer(new SecretCache(), TaskManagerTest::nodeFields)),
                        new LogArchiver(new LogArchive(stateDir, "node1", Clock.systemUTC())),
                        () -> false),
                new TaskRecord(new TaskStateStore(stateDir, new SwarmMembership("node1", "cluster1")), record),
                status -> {},
                () -> removed = true);
        manager.advance();
    }

    private static TaskTemplates.NodeFields nodeFields() {
        return new TaskTemplates.NodeFields("host1", "linux", "x86_64");
    }

    @Test
    void stopsTaskWhileWatchOutcomeIsPending() {
        loop.runUntil(() -> manager.status().getState() == TaskState.RUNNING);
        manager.update(
                manager.task().toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
        loop.runUntil(() -> false);
        assertThat(manager.status().getState()).isEqualTo(TaskState.SHUTDOWN);
    }

    @Test
    void removesTaskWhileWatchOutcomeIsPending() {
        loop.runUntil(() -> manager.status().getState() == TaskState.RUNNING);
        manager.remove();
        loop.runUntil(() -> false);
        assertThat(removed).isTrue();
        assertThat(host.tasks()).isEmpty();
    }

    private NodeConfig config() {
        return new NodeConfig(
                "0.1.0",
                stateDir,
                "host1",
                InetSocketAddress.createUnresolved("127.0.0.1", 8022),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
    }

    /** Runs queued work only when the test asks for it. */
    private static final class QueueLoop implements Loop {
        private final Deque<Runnable> queue = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            queue.add(task);
        }

        @Override
        public Instant now() {
            return Instant.EPOCH;
        }

        @Override
        public void close() {}

        @Override
        public Timer after(Duration delay, Runnable task) {
            return () -> {};
        }

        void runUntil(java.util.function.BooleanSupplier done) {
            while (!done.getAsBoolean() && !queue.isEmpty()) {
                queue.remove().run();
            }
        }
    }

    /** Completes each action before it can be cancelled. */
    private static final class DirectExecutor extends AbstractExecutorService implements ExecutorService {
        @Override
        public void execute(Runnable command) {
            command.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
