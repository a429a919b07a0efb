package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.ROOT;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.FileOwner;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskFile;
import org.skep.api.testing.FakeHost.Behaviour;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.api.testing.Requires;
import org.skep.api.testing.Workload;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.FileTarget;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretReference;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

/** Tests the delivery of secrets and configs to tasks. */
class WorkerSecretsTest extends WorkerTestBase {

    private static final Driver PLAIN = Driver.getDefaultInstance();
    private static final Driver TEMPLATE = Driver.newBuilder().setName("golang").build();

    @BeforeEach
    void fill() {
        manager.data.add(secret("s1", "hunter2", PLAIN));
        manager.data.add(config("c1", "port=80", PLAIN));
    }

    @Test
    void keepsFilesInMemoryWhileTaskRuns() throws Exception {
        manager.assign(taskWith("t1", secret("s1", "db", 0400), config("c1", "/etc/app.conf", 0444)));
        await("t1", TaskState.RUNNING);
        List<TaskFile> files = host.description("t1").container().files();
        assertThat(files).extracting(TaskFile::target).containsExactly("/run/secrets/db", "/etc/app.conf");
        assertThat(files).allMatch(file -> file.source().startsWith(memory));
        assertThat(files.get(0).source()).hasContent("hunter2");
        assertThat(files.get(1).source()).hasContent("port=80");
        assertThat(permissions(files.get(0).source())).isEqualTo("r--------");
        assertThat(permissions(files.get(1).source())).isEqualTo("r--r--r--");
        assertThat(permissions(files.get(0).source().getParent())).isEqualTo("rwx------");
        assertThat(contentsBelow(stateDir)).noneMatch(text -> text.contains("hunter2"));

        host.exit("t1", new TaskExit(0, ""));
        await("t1", TaskState.COMPLETE);
        eventually("the task's files are deleted", () -> contentsBelow(memory).isEmpty());
    }

    @Test
    void setsVariableWithoutWritingItToDisk() {
        manager.data.add(secret("s2", "\uFEFFtwo\nlines\r\n", PLAIN));
        manager.assign(taskWith("t1", variable("s1", "ONE"), variable("s2", "TWO")));
        await("t1", TaskState.RUNNING);

        assertThat(host.description("t1").container().env()).contains("ONE=hunter2", "TWO=two\nlines");
        assertThat(host.description("t1").container().files()).isEmpty();
        assertThat(Path.of(host.description("t1").labels().get(ContainerLabels.SECRET_VARIABLE + "ONE")))
                .startsWith(memory)
                .hasContent("hunter2");
        assertThat(contentsBelow(stateDir)).noneMatch(text -> text.contains("hunter2"));

        host.exit("t1", new TaskExit(0, ""));
        eventually("the values are deleted", () -> contentsBelow(memory).isEmpty());
    }

    @Test
    void rejectsSecretThatAVariableCannotHold() {
        manager.data.add(secret("s2", "hunter\0two", PLAIN));
        manager.data.add(secret("s3", "x".repeat(128 * 1024), PLAIN));
        manager.assign(taskWith("t2", variable("s2", "KEY")));
        manager.assign(taskWith("t3", variable("s3", "KEY")));
        await("t2", TaskState.REJECTED);
        await("t3", TaskState.REJECTED);

        assertThat(manager.status("t2").orElseThrow().getErr())
                .isEqualTo("cannot set the variable KEY: secret s2 is not UTF-8 text (mount the secret as a file)");
        assertThat(manager.status("t3").orElseThrow().getErr()).contains("is larger than 127 KiB");
    }

    private static SecretReference variable(String id, String name) {
        return SecretReference.newBuilder()
                .setSecretId(id)
                .setSecretName(id)
                .setFile(FileTarget.getDefaultInstance())
                .setEnv(name)
                .build();
    }

    @Test
    void putsRelativeConfigsAtTheRoot() {
        manager.assign(taskWith("t1", config("c1", "app.conf", 0444)));
        await("t1", TaskState.RUNNING);
        assertThat(host.description("t1").container().files())
                .extracting(TaskFile::target)
                .containsExactly("/app.conf");
    }

    @Test
    void keepsFilesAcrossDaemonRestart() throws Exception {
        manager.assign(taskWith("t1", secret("s1", "db", 0400)));
        await("t1", TaskState.RUNNING);
        Path file = host.description("t1").container().files().get(0).source();
        Path remains = Files.createDirectory(file.getParent().resolveSibling("gone"));
        manager.refuse(true);
        restart();
        eventually("the worker has tried to connect", () -> manager.attempts.get() > 1);
        eventually("files of other tasks are deleted", () -> !Files.exists(remains));
        assertThat(file).hasContent("hunter2");
        manager.refuse(false);
        manager.remove("t1");
        restart();
        eventually("the task's files are deleted", () -> contentsBelow(memory).isEmpty());
    }

    @Test
    void restoredTaskWaitsForManagerToSendSecrets() throws Exception {
        Task waiting = taskWith("t1", secret("s1", "db", 0400)).toBuilder()
                .addNetworks(network("front"))
                .build();
        manager.assign(waiting);
        eventually(
                "the task waits for its secrets",
                () -> manager.status("t1")
                        .filter(status -> status.getMessage().equals("no network driver bridge"))
                        .isPresent());
        manager.refuse(true);
        restart();
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        eventually("the worker has tried to connect", () -> manager.attempts.get() > 1);
        assertThat(host.tasks()).isEmpty();
        manager.refuse(false);
        restart();
        drivers.addNetworkDriver(bridge, Map.of("skep.driver", "bridge"));
        await("t1", TaskState.RUNNING);
        assertThat(host.description("t1").container().files().get(0).source()).hasContent("hunter2");
    }

    @Test
    void reportsMissingSecretByName() {
        manager.assign(taskWith("t1", secret("s9", "db", 0400)));
        await("t1", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr())
                .isEqualTo("secret db-name no longer exists in the swarm (update the service)");
    }

    @Test
    void dropsSecretsThatManagerRemoves() {
        eventually("there is a session", manager::connected);
        manager.sendAssignments(AssignmentsMessage.newBuilder()
                .setType(AssignmentsMessage.Type.INCREMENTAL)
                .addChanges(AssignmentChange.newBuilder().setAssignment(manager.data.get(0)))
                .build());
        manager.sendAssignments(AssignmentsMessage.newBuilder()
                .setType(AssignmentsMessage.Type.INCREMENTAL)
                .addChanges(AssignmentChange.newBuilder()
                        .setAction(AssignmentChange.AssignmentAction.REMOVE)
                        .setAssignment(Assignment.newBuilder()
                                .setSecret(Secret.newBuilder().setId("s1"))))
                .build());
        manager.data.clear();
        manager.assign(taskWith("t1", secret("s1", "db", 0400)));
        await("t1", TaskState.REJECTED);
    }

    @Test
    void expandsTemplatesInFiles() {
        manager.data.add(config(
                "c2",
                "{{.Service.Name}} on {{.Node.Hostname}}: {{secret \"db\"}} {{config \"/etc/app.conf\"}} {{env \"A\"}}",
                TEMPLATE));
        manager.assign(taskWith(
                "t1", secret("s1", "db", 0400), config("c1", "/etc/app.conf", 0444), config("c2", "/all", 0444)));
        await("t1", TaskState.RUNNING);
        assertThat(host.description("t1").container().files().get(2).source())
                .hasContent("web on host1: hunter2 port=80 b=c");
    }

    @Test
    void reportsTemplateErrorsWithoutLeakingSecrets() {
        manager.data.add(config("c2", "{{config \"nope\"}}", TEMPLATE));
        manager.data.add(config("c3", "{{truncate \"x\" (secret \"db\")}}", TEMPLATE));
        manager.assign(taskWith("t2", config("c2", "/all", 0444)));
        manager.assign(taskWith("t3", secret("s1", "db", 0400), config("c3", "/all", 0444)));
        await("t2", TaskState.REJECTED);
        await("t3", TaskState.REJECTED);
        assertThat(manager.status("t2").orElseThrow().getErr())
                .isEqualTo("config /all-name: the task has no config at 'nope'");
        assertThat(manager.status("t3").orElseThrow().getErr())
                .isEqualTo("config /all-name: its template is invalid or cannot be expanded for this task");
    }

    @Test
    @Requires(ROOT)
    void mapsFileOwnersThroughRuntime() throws Exception {
        drivers.setRuntime(new FakeNodeRuntime(new RemappingDriver(new FakeRuntimeDriver(host))));
        manager.assign(taskWith("t1", secret("s1", "db", 0400)));
        await("t1", TaskState.RUNNING);
        Path file = host.description("t1").container().files().get(0).source();
        assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(100_000);
        assertThat(Files.getAttribute(file, "unix:gid")).isEqualTo(200_000);
    }

    @Test
    @Requires(ROOT)
    void mapsOwnerOfEmptyVolumes() throws Exception {
        drivers.setRuntime(new FakeNodeRuntime(new RemappingDriver(new FakeRuntimeDriver(host))));
        drivers.addVolumeDriver(nfs, Map.of("skep.driver", "nfs"));
        nfs.root = memory;
        Path empty = Files.createDirectory(memory.resolve("empty"));
        Path full = Files.createDirectory(memory.resolve("full"));
        Files.createFile(full.resolve("a"));
        manager.assign(task(
                "t1",
                container -> container.addMounts(volume("empty", "/empty")).addMounts(volume("full", "/full"))));
        await("t1", TaskState.RUNNING);
        assertThat(Files.getAttribute(empty, "unix:uid")).isEqualTo(100_000);
        assertThat(Files.getAttribute(empty, "unix:gid")).isEqualTo(200_000);
        assertThat(Files.getAttribute(full, "unix:uid")).isEqualTo(0);
    }

    @Test
    @Requires(ROOT)
    void rejectsDirectoryOwnedByAnotherUser() throws Exception {
        // Wait for the worker's cleanup at startup.
        eventually("connected", manager::connected);
        Path taken = Files.createDirectory(memory.resolve("skep-node1"));
        Files.setAttribute(taken, "unix:uid", 12345);
        manager.assign(taskWith("t1", secret("s1", "db", 0400)));
        await("t1", TaskState.REJECTED);
        assertThat(manager.status("t1").orElseThrow().getErr())
                .isEqualTo(taken + " is owned by another user (remove it)");
        assertThat(taken).isEmptyDirectory();
    }

    @Test
    void deletesFilesWhenNodeLeaves() {
        manager.assign(taskWith("t1", secret("s1", "db", 0400)));
        await("t1", TaskState.RUNNING);
        loop.execute(worker::depart);
        eventually("all files are deleted", () -> !Files.exists(memory.resolve("skep-node1")));
    }

    @Test
    void deletesFilesWhenNodeLeavesWithHungEngine() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        host.image("any", Behaviour.of(Workload.running()).onStop(task -> {
            asked.countDown();
            new CountDownLatch(1).await();
        }));
        manager.assign(taskWith("t1", secret("s1", "db", 0400)));
        await("t1", TaskState.RUNNING);
        loop.execute(worker::depart);
        assertThat(asked.await(60, TimeUnit.SECONDS)).isTrue();
        loop.execute(worker::deleteAllSecrets);
        eventually("all files are deleted", () -> !Files.exists(memory.resolve("skep-node1")));
    }

    /** Simulates an engine with user namespace remapping. */
    private record RemappingDriver(RuntimeDriver driver) implements RuntimeDriver {
        @Override
        public RuntimeInfo info() {
            return driver.info();
        }

        @Override
        public FileOwner onHost(FileOwner owner) {
            return new FileOwner(100_000 + owner.uid(), 200_000 + owner.gid());
        }

        @Override
        public TaskController controller(TaskDescription task) {
            return driver.controller(task);
        }

        @Override
        public void retain(Set<String> taskIds) {
            driver.retain(taskIds);
        }
    }

    private static Task taskWith(String id, Object... references) {
        return task(id, container -> {
            container.addEnv("A=b=c");
            for (Object reference : references) {
                if (reference instanceof SecretReference secret) {
                    container.addSecrets(secret);
                } else {
                    container.addConfigs((ConfigReference) reference);
                }
            }
            return container;
        });
    }

    private static SecretReference secret(String id, String target, int mode) {
        return SecretReference.newBuilder()
                .setSecretId(id)
                .setSecretName(target + "-name")
                .setFile(file(target, mode))
                .build();
    }

    private static ConfigReference config(String id, String target, int mode) {
        return ConfigReference.newBuilder()
                .setConfigId(id)
                .setConfigName(target + "-name")
                .setFile(file(target, mode))
                .build();
    }

    private static FileTarget file(String target, int mode) {
        return FileTarget.newBuilder()
                .setName(target)
                .setUid("0")
                .setGid("0")
                .setMode(mode)
                .build();
    }

    private static Assignment secret(String id, String data, Driver templating) {
        return Assignment.newBuilder()
                .setSecret(Secret.newBuilder()
                        .setId(id)
                        .setSpec(SecretSpec.newBuilder()
                                .setData(ByteString.copyFromUtf8(data))
                                .setTemplating(templating)))
                .build();
    }

    private static Assignment config(String id, String data, Driver templating) {
        return Assignment.newBuilder()
                .setConfig(Config.newBuilder()
                        .setId(id)
                        .setSpec(ConfigSpec.newBuilder()
                                .setData(ByteString.copyFromUtf8(data))
                                .setTemplating(templating)))
                .build();
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static List<String> contentsBelow(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(WorkerSecretsTest::read)
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            // The directory changed during the listing.
            return List.of("?");
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
