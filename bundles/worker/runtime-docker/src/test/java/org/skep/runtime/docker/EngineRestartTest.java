package org.skep.runtime.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.BUSYBOX;
import static org.skep.api.testing.Requirement.DOCKERD;
import static org.skep.api.testing.Requirement.DOCKER_CLIENT;
import static org.skep.api.testing.Requirement.MOUNTS;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.testing.RecordingSink;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.client.EngineClient;

/** Tests tasks across a crash or restart of the engine. */
@Requires({MOUNTS, DOCKERD, DOCKER_CLIENT, BUSYBOX})
class EngineRestartTest {

    private static final String NODE = "lossnode";

    @Test
    void keepsTasksThatOutliveTheEngine() throws Exception {
        try (PrivateEngine engine = new PrivateEngine("--live-restore");
                Driver driver = new Driver(engine)) {
            TaskController kept = driver.run("trap 'exit 7' TERM; echo up; while :; do sleep 0.1; done");
            TaskController ends = driver.run("while [ ! -e /tmp/end ]; do sleep 0.1; done; exit 4");
            RecordingSink log = new RecordingSink();
            kept.logs(new LogOptions(true, -1, Instant.MIN, true, true), log);
            eventually("the first line", () -> log.texts().equals(List.of("up")));
            long pid = kept.status().pid();

            engine.kill();
            assertThatThrownBy(kept::stop)
                    .asInstanceOf(type(SkepException.class))
                    .extracting(SkepException::code)
                    .isEqualTo(RuntimeDriver.UNAVAILABLE);
            // Kill the process while the engine is down.
            ProcessHandle.of(ends.status().pid()).orElseThrow().destroyForcibly();
            engine.start();

            // containerd 2 reports 255 for an exit that it did not observe.
            assertThat(exit(ends))
                    .isIn(
                            new TaskExit(137, "the Docker Engine stopped", true),
                            new TaskExit(255, "the Docker Engine stopped", true));
            assertThat(kept.exited().toCompletableFuture()).isNotDone();
            assertThat(kept.status().pid()).isEqualTo(pid);
            assertThat(log.ended()).isFalse();
            assertThat(exit(driver.run("exit 3"))).isEqualTo(new TaskExit(3, ""));
            kept.stop();
            assertThat(exit(kept)).isEqualTo(new TaskExit(7, ""));
            assertThat(log.awaitEnd(Duration.ofSeconds(60))).isEmpty();
            assertThat(log.texts()).containsExactly("up");
        }
    }

    @Test
    void reportsTasksThatStoppedWithEngine() throws Exception {
        try (PrivateEngine engine = new PrivateEngine();
                Driver driver = new Driver(engine)) {
            TaskController task = driver.run("trap 'exit 0' TERM; echo up; while :; do sleep 0.1; done");
            RecordingSink log = new RecordingSink();
            task.logs(new LogOptions(true, -1, Instant.MIN, true, true), log);
            eventually("the trap is set", () -> log.texts().contains("up"));
            engine.stop();
            assertThatThrownBy(driver.runtime::info)
                    .isInstanceOf(SkepException.class)
                    .hasMessageContaining("does not answer")
                    .hasMessageContaining("socket");
            engine.start();
            // Exit code 0 after the engine's stop signal is not a success.
            assertThat(exit(task)).isEqualTo(new TaskExit(0, "it was stopped outside Skep", true));
            TaskController next = driver.run("while :; do sleep 0.1; done");
            assertThat(next.exited().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void distinguishesExitsThatNoDriverHasObserved() throws Exception {
        try (PrivateEngine engine = new PrivateEngine();
                Driver driver = new Driver(engine)) {
            TaskDescription interrupted = driver.runUnobserved();
            engine.stop();
            engine.start();
            TaskDescription stopped = driver.runUnobserved();
            driver.client.stopContainerCmd(stopped.name()).exec();
            TaskDescription finished = driver.runUnobserved();
            driver.client.killContainerCmd(finished.name()).withSignal("USR1").exec();
            driver.client.waitContainerCmd(finished.name()).start().awaitStatusCode();

            for (TaskDescription task : List.of(interrupted, stopped, finished)) {
                TaskController adopted = driver.runtime.controller(task);
                driver.tasks.add(adopted);
                assertThat(adopted.adopt()).isTrue();
                assertThat(exit(adopted)).isEqualTo(new TaskExit(0, "", !task.equals(finished)));
            }
        }
    }

    @Test
    void trustsAnExitLongBeforeTheEngineHasStoppedAnotherContainer() throws Exception {
        try (PrivateEngine engine = new PrivateEngine();
                Driver driver = new Driver(engine)) {
            TaskDescription interrupted = driver.runUnobserved();
            TaskDescription stopped = driver.runUnobserved();
            driver.client.stopContainerCmd(stopped.name()).exec();
            TaskDescription finished = driver.runUnobserved();
            String exec = driver.client
                    .execCreateCmd(finished.name())
                    .withCmd("sh", "-c", "kill -USR1 1")
                    .exec()
                    .getId();
            driver.client.execStartCmd(exec).start().awaitCompletion();
            driver.client.waitContainerCmd(finished.name()).start().awaitStatusCode();
            Instant later = Instant.now()
                    .plus(interrupted.container().stopGracePeriod())
                    .plusSeconds(6);
            eventually(
                    "a shutdown would have stopped both containers",
                    () -> Instant.now().isAfter(later));
            engine.stop();
            engine.start();

            for (TaskDescription task : List.of(interrupted, stopped, finished)) {
                TaskController adopted = driver.runtime.controller(task);
                driver.tasks.add(adopted);
                assertThat(adopted.adopt()).isTrue();
                assertThat(exit(adopted)).isEqualTo(new TaskExit(0, "", !task.equals(finished)));
            }
        }
    }

    private static TaskExit exit(TaskController task) throws Exception {
        return task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static final class Driver implements AutoCloseable {

        private final EngineClient client;
        private final DockerRuntime runtime;
        private final List<TaskController> tasks = new ArrayList<>();

        Driver(PrivateEngine engine) {
            client = new EngineClient(engine.address());
            runtime = DockerRuntime.of(client, engine.address(), Optional.of(new SwarmMembership(NODE, "cluster")));
        }

        TaskDescription runUnobserved() throws Exception {
            TaskDescription description = describe("trap 'exit 0' TERM USR1; echo up; while :; do sleep 0.1; done");
            TaskController task = run(description);
            RecordingSink log = new RecordingSink();
            task.logs(new LogOptions(true, -1, Instant.MIN, true, true), log);
            eventually("the trap is set", () -> log.texts().contains("up"));
            task.close();
            return description;
        }

        private static TaskDescription describe(String script) {
            return TaskBuilder.shell(script)
                    .networks(new NetworkConnection("none", List.of(), List.of()))
                    .on(NODE);
        }

        TaskController run(String script) throws InterruptedException {
            return run(describe(script));
        }

        private TaskController run(TaskDescription description) throws InterruptedException {
            TaskController task = runtime.controller(description);
            tasks.add(task);
            task.prepare();
            task.start();
            return task;
        }

        @Override
        public void close() throws InterruptedException {
            tasks.forEach(TaskController::close);
            runtime.retain(Set.of());
            runtime.close();
            client.deactivate();
        }
    }
}
