package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.testing.FakeHost;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.api.testing.Workload;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

/** Tests template expansion and registry credentials on a worker. */
class WorkerTemplatesAndAuthTest extends WorkerTestBase {

    @Test
    void expandsTemplates() {
        manager.assign(task(
                "t1",
                container -> container
                        .setHostname("{{.Service.Name}}-{{.Task.Slot}}")
                        .addEnv("WHERE={{.Node.Hostname}} {{.Node.Platform.Architecture}}")));
        await("t1", TaskState.RUNNING);
        assertThat(host.description("t1").container().hostname()).isEqualTo("web-1");
        assertThat(host.description("t1").container().env()).containsExactly("WHERE=host1 x86_64");
    }

    @Test
    void rejectsTaskWithInvalidTemplate() {
        manager.assign(task("t1", container -> container.addEnv("A={{.Task.Nope}}")));
        await("t1", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr())
                .isEqualTo("--env \"{{.Task.Nope}}\": invalid template: there is no field 'Nope'"
                        + " (fields are ID, Name, Slot)");
        assertThat(host.tasks()).isEmpty();
    }

    @Test
    void passesCredentialsToRuntimeWithoutStoringThem() throws IOException {
        manager.assign(withCredentials("t1", "topsecret"));
        await("t1", TaskState.RUNNING);
        assertThat(host.description("t1").container().registryAuth()).isEqualTo("topsecret");
        try (Stream<Path> files = Files.walk(stateDir)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("topsecret");
            }
        }
    }

    @Test
    void usesCredentialsRenewedBeforePrepare() {
        List<String> tried = new CopyOnWriteArrayList<>();
        host.image("any", FakeHost.Behaviour.of(Workload.running()).onPrepare(description -> {
            tried.add(description.container().registryAuth());
            if (tried.size() == 1) {
                throw SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine is away", "", null);
            }
        }));
        manager.assign(withCredentials("t1", "old"));
        eventually("the task has tried to prepare", () -> tried.size() == 1);
        manager.assign(withCredentials("t1", "new"));
        await("t1", TaskState.RUNNING);
        assertThat(tried).containsExactly("old", "new");
    }

    @Test
    void waitsForCredentialsAfterRestart() throws Exception {
        List<String> tried = new CopyOnWriteArrayList<>();
        host.image("any", FakeHost.Behaviour.of(Workload.running()).onPrepare(description -> {
            tried.add(description.container().registryAuth());
            if (tried.size() == 1) {
                throw SkepException.external(RuntimeDriver.UNAVAILABLE, "the engine is away", "", null);
            }
        }));
        manager.assign(withCredentials("t1", "a"));
        eventually("the task has tried to prepare", () -> tried.size() == 1);
        manager.refuse(true);
        restart();
        eventually("the worker tries to connect", () -> manager.attempts.get() > 1);
        // Close this worker first, or it could still open a session.
        close();
        manager.refuse(false);
        start();
        await("t1", TaskState.RUNNING);
        assertThat(tried).containsExactly("a", "a");
    }

    @Test
    void startsTaskWhoseCredentialsChangedDuringPrepare() throws Exception {
        CountDownLatch pulling = new CountDownLatch(1);
        CountDownLatch pulled = new CountDownLatch(1);
        host.image("any", FakeHost.Behaviour.of(Workload.running()).onPrepare(description -> {
            pulling.countDown();
            pulled.await();
        }));
        RecordingDriver controllers = new RecordingDriver(new FakeRuntimeDriver(host), new CopyOnWriteArrayList<>());
        drivers.setRuntime(new FakeNodeRuntime(controllers));
        manager.assign(withCredentials("t1", "old"));
        assertThat(pulling.await(60, TimeUnit.SECONDS)).isTrue();
        manager.assign(withCredentials("t1", "new"));
        loop.execute(pulled::countDown);
        await("t1", TaskState.RUNNING);
        assertThat(controllers.credentials()).containsExactly("old");
    }

    /** Records the credentials that each controller was created with. */
    private record RecordingDriver(RuntimeDriver driver, List<String> credentials) implements RuntimeDriver {
        @Override
        public RuntimeInfo info() {
            return driver.info();
        }

        @Override
        public TaskController controller(TaskDescription task) {
            credentials.add(task.container().registryAuth());
            return driver.controller(task);
        }

        @Override
        public void retain(Set<String> taskIds) {
            driver.retain(taskIds);
        }
    }

    private static Task withCredentials(String id, String auth) {
        return task(id, container -> {
            ContainerSpec.Builder spec = container;
            spec.getPullOptionsBuilder().setRegistryAuth(auth);
            return spec;
        });
    }
}
