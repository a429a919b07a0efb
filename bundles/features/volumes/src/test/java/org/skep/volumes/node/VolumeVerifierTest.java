package org.skep.volumes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.runtime.HostAccess;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskMount;
import org.skep.protocol.reach.VolumeVerification;
import org.skep.protocol.volume.BackupProblem;
import org.skep.protocol.volume.VolumeBackupStepResult;

/** Tests the node's side of restore tests, with a fake restic and a fake runtime. */
class VolumeVerifierTest {

    @TempDir
    Path root;

    private final VolumeVerification.Builder request =
            VolumeVerification.newBuilder().setSnapshot("abc");
    private final CompletableFuture<TaskExit> exit = new CompletableFuture<>();
    private final Set<String> containers = ConcurrentHashMap.newKeySet();
    private Runnable onStart = () -> exit.complete(new TaskExit(0, ""));
    private boolean isolates = true;
    private TaskDescription started;
    private VolumeVerifier verifier;

    @BeforeEach
    void createVerifier() throws IOException {
        Path restic = Files.writeString(root.resolve("restic"), """
#!/bin/sh
cat >/dev/null; shift 3
case "$*" in
stats*huge) echo '{"total_size":9000000000000000000}';;
stats*) echo '{"total_size":4}';;
restore*--target*) mkdir -p "$5/_data/db"; ln -s ../.. "$5/_data/outside";;
esac
""");
        Files.setPosixFilePermissions(restic, PosixFilePermissions.fromString("rwx------"));
        Files.createDirectory(root.resolve("restore-tests"));
        RuntimeDriver driver = fake(RuntimeDriver.class, (method, arguments) -> switch (method) {
            case "joinsNetworks" -> isolates;
            case "controller" -> controller((TaskDescription) arguments[0]);
            default -> Optional.empty();
        });
        verifier = new VolumeVerifier(restic.toString(), root, driver, "n1");
        request.getCommandTimeoutBuilder().setSeconds(60);
        request.getCommandBuilder()
                .getContainerBuilder()
                .setImage("db")
                .setUser("70")
                .addCommand("count")
                .getHostBuilder()
                .setPrivileged(true);
    }

    @AfterEach
    void leavesNothing() {
        assertThat(root.resolve("restore-tests")).isEmptyDirectory();
        assertThat(containers).isEmpty();
    }

    @Test
    void runsTheCommandOnTheCopyInIsolation() {
        mount("db");

        assertThat(verify().getSizeBytes()).isEqualTo(4);
        assertThat(started.networks())
                .extracting(NetworkConnection::runtimeName)
                .containsExactly("none");
        assertThat(started.container().host()).isEqualTo(HostAccess.NONE);
        assertThat(started.container().user()).isEqualTo("70");
        assertThat(started.container().mounts().get(0).source()).endsWith("/copy/_data/db");
    }

    @Test
    void mountsASubpathOfTheScratchVolumeSoThatTheEngineLabelsTheCopy() throws Exception {
        TaskMount mount = mountOfAFile(/* supportsSubpaths= */ true);

        assertThat(mount.volume().orElseThrow().name()).isEqualTo("test");
        assertThat(mount.source()).isEqualTo("copy/app.conf");
        assertThat(mount.populate())
                .as("the image's files must not fill an empty copy")
                .isFalse();
    }

    @Test
    void bindsTheCopyOnAnEngineWithoutSubpaths() throws Exception {
        TaskMount mount = mountOfAFile(/* supportsSubpaths= */ false);

        assertThat(mount.type()).isEqualTo(TaskMount.Type.BIND);
        assertThat(mount.source()).endsWith("/copy/app.conf");
    }

    private TaskMount mountOfAFile(boolean supportsSubpaths) throws Exception {
        RuntimeVolumes volumes = fake(RuntimeVolumes.class, (method, arguments) -> switch (method) {
            case "supportsSubpaths" -> supportsSubpaths;
            default -> Optional.of(new RuntimeVolumes.Stored(Optional.of(root), false));
        });
        RuntimeDriver engine = fake(RuntimeDriver.class, (method, arguments) -> switch (method) {
            case "controller" -> controller((TaskDescription) arguments[0]);
            default -> Optional.of(volumes);
        });
        Path copy = Files.createDirectory(root.resolve("copy"));
        Files.createFile(copy.resolve("app.conf"));
        mount("app.conf");
        VerifyContainer container = new VerifyContainer(engine, "n1", "test");
        container.run(request.getCommand(), copy, Duration.ofSeconds(60));
        container.remove();
        return started.container().mounts().get(0);
    }

    @Test
    void reportsTheExitStatusAndTheOutput() {
        exit.complete(new TaskExit(3, ""));
        BackupProblem problem = verify().getProblem();
        assertThat(problem.getMessage()).endsWith("exit status 3");
        assertThat(problem.getOutput()).isEqualTo("no rows");
    }

    @Test
    void commandTimesOut() {
        onStart = () -> {};
        request.clearCommandTimeout();
        assertThat(verify().getProblem().getCode()).isEqualTo("BACKUP_TIMEOUT");
    }

    @Test
    void interruptEndsTheCommand() {
        onStart = Thread.currentThread()::interrupt;
        assertThat(verify().getProblem().getCode()).isEqualTo("BACKUP_INTERRUPTED");
    }

    @Test
    void refusesASubpathThatLeavesTheCopy() {
        mount("outside");
        assertThat(verify().getProblem().getMessage()).contains("outside is not in the snapshot");
    }

    @Test
    void runtimeWithoutIsolationOnlyRestores() {
        isolates = false;
        assertThat(verify().getProblem().getCode()).isEqualTo("VERIFY_UNSUPPORTED");
        request.clearCommand();
        assertThat(verify().getSnapshotId()).isEqualTo("abc");
    }

    @Test
    void refusesASnapshotThatDoesNotFit() {
        request.setSnapshot("huge");
        assertThat(verify().getProblem().getMessage()).contains("must leave");
    }

    @Test
    void endsWorkThatUsesTheReserve() {
        AtomicLong free = new AtomicLong(20);
        assertThatThrownBy(() -> DiskReserve.guard(List.of(new DiskReserve(root, 10, free::get)), () -> {
                    free.set(9);
                    return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                }))
                .hasMessageContaining("must leave");
    }

    @Test
    void removesTheLeftoversOfACrashButNotARunningTest() throws IOException {
        Files.createDirectories(root.resolve("restore-tests/skep-restore-test-old/copy"));
        containers.add("skep-restore-test-old");
        onStart = () -> {
            verifier.removeLeftovers();
            exit.complete(new TaskExit(containers.equals(Set.of(started.name())) ? 0 : 1, ""));
        };
        assertThat(verify().hasProblem()).isFalse();
    }

    private void mount(String subpath) {
        request.getCommandBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setTarget("/data")
                .getVolumeOptionsBuilder()
                .setSubpath(subpath);
    }

    private VolumeBackupStepResult verify() {
        return verifier.handle(null, request.build());
    }

    private TaskController controller(TaskDescription task) {
        return fake(TaskController.class, (method, arguments) -> switch (method) {
            case "prepare" -> containers.add(task.name());
            case "remove" -> containers.remove(task.name());
            case "exited" -> exit;
            case "start" -> {
                started = task;
                onStart.run();
                yield null;
            }
            case "logs" -> {
                LogSink sink = (LogSink) arguments[1];
                sink.line(Instant.EPOCH, LogSink.Stream.STDERR, "no rows\n".getBytes(StandardCharsets.UTF_8));
                sink.end("");
                yield (LogFollower) () -> {};
            }
            default -> null;
        });
    }

    private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> methods.apply(method.getName(), arguments)));
    }
}
