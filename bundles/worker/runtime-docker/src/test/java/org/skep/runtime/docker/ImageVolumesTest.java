package org.skep.runtime.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.runtime.AnonymousMount;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.ImageVolumeOptions;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskMount;
import org.skep.api.testing.RecordingSink;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.client.EngineClient;

/** Tests the volumes that an image declares, against a real engine. */
@Requires(RUNNING_ENGINE)
class ImageVolumesTest {

    private static final String NAME = "test" + UUID.randomUUID().toString().substring(0, 8);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ImageVolumeOptions IN_SOURCE = new ImageVolumeOptions(Map.of(), Set.of("/db"), Set.of());

    private static EngineClient client;
    private static DockerRuntime runtime;

    private final List<TaskController> tasks = new ArrayList<>();

    @TempDir
    private Path directory;

    @BeforeAll
    static void buildImage() throws Exception {
        String script = "mkdir -p /db/main/data/empty /db/code/sub; touch /db/code/sub/app;"
                + " ln -s /etc/passwd /etc/localtime; chown 7:8 /db/main/data; chmod 750 /db/main/data";
        docker("run", "--name", NAME, "--network", "none", "busybox", "sh", "-c", script);
        docker("commit", "--change", "VOLUME /db/main/data/ /db/code", NAME, NAME);
        docker("rm", NAME);
        client = LocalEngine.client();
        runtime = DockerRuntime.of(client, LocalEngine.ADDRESS, Optional.empty());
    }

    @AfterAll
    static void removeImage() throws Exception {
        runtime.close();
        client.deactivate();
        docker("rmi", NAME);
    }

    @AfterEach
    void removeTasks() throws InterruptedException {
        tasks.forEach(TaskController::remove);
        volumes().remove(NAME);
    }

    @Test
    void mountsAnInheritedVolumeAndReportsWhereTheImageHasFiles() throws Exception {
        TaskDescription first = task("touch /db/main/data/row; rm -r /db/code/sub");
        run(first, ImageVolumeOptions.NONE);
        // A new daemon finds the volumes of a container that has changed their files.
        DockerRuntime restarted = DockerRuntime.of(client, LocalEngine.ADDRESS, Optional.empty());
        List<AnonymousMount> mounts = restarted.controller(first).anonymousMounts(Set.of());
        restarted.close();
        assertThat(mounts).extracting(AnonymousMount::target).containsExactly("/db/code", "/db/main/data");
        assertThat(mounts).extracting(AnonymousMount::filledByImage).containsExactly(true, false);
        String data = mounts.get(1).volumeName();

        // The replica's volume has precedence over the source.
        TaskController second = run(
                task("ls /db/main/data/row /db/code/sub/app", namedVolume()),
                new ImageVolumeOptions(Map.of("/db/main/data", data), Set.of("/db"), Set.of()));

        assertThat(log(second)).containsExactly("/db/code/sub/app", "/db/main/data/row");
        assertThat(second.anonymousMounts(Set.of())).hasSize(2).contains(mounts.get(1));
        tasks.forEach(TaskController::remove);
        assertThat(volumes().find(data)).isPresent();
        volumes().remove(data);
    }

    @Test
    void removalKeepsTheVolumesOfTheReplica() throws Exception {
        TaskController first = run(task("true"), ImageVolumeOptions.NONE);
        List<String> names = volumeNames(first);

        first.remove(Set.copyOf(names));

        assertThat(volumes().find(names.get(0))).isPresent();
        assertThat(volumes().find(names.get(1))).isPresent();

        // Only the node deletes volumes, so a volume that the caller does not name stays too.
        String data = names.get(1);
        TaskController second =
                run(task("true"), new ImageVolumeOptions(Map.of("/db/main/data", data), Set.of(), Set.of()));
        String unrecorded = volumeNames(second).get(0);

        second.remove(Set.of(data));

        assertThat(volumes().find(unrecorded)).isPresent();
        assertThat(volumes().find(data)).isPresent();
        volumes().remove(unrecorded);
        for (String name : names) {
            volumes().remove(name);
        }
    }

    private static List<String> volumeNames(TaskController task) throws InterruptedException {
        return task.anonymousMounts(Set.of()).stream()
                .map(AnonymousMount::volumeName)
                .toList();
    }

    @Test
    void anEmptyVolumeIsPartOfTheNamedVolumeAboveIt() throws Exception {
        assertStoresInSource(namedVolume());
    }

    @Test
    void anEmptyVolumeIsPartOfTheBindMountAboveIt() throws Exception {
        assertStoresInSource(bind());
    }

    private void assertStoresInSource(TaskMount source) throws Exception {
        // Some engines refuse requests for the files of a container that has a mount at a symbolic link.
        TaskMount atLink = new TaskMount(
                TaskMount.Type.BIND,
                "/etc/passwd",
                "/etc/localtime",
                true,
                TaskMount.Propagation.RPRIVATE,
                0,
                0,
                false);
        TaskController first =
                run(task("stat -c '%u:%g %a' /db/main/data; touch /db/main/data/row", source, atLink), IN_SOURCE);

        assertThat(log(first)).containsExactly("7:8 750");
        assertThat(first.anonymousMounts(Set.of()))
                .extracting(AnonymousMount::target)
                .containsExactly("/db/code");
        first.remove();
        String mounted = source.volume().map(RuntimeVolume::name).orElse(source.source());
        String script = "ls /source/main/data; rm -r /source/*";
        assertThat(docker("run", "--rm", "--network=none", "-v", mounted + ":/source", "busybox", "sh", "-c", script))
                .isEqualTo("empty\nrow\n");
    }

    @Test
    void doesNotFollowASymbolicLinkOutOfTheSource() throws Exception {
        Path outside = Files.createDirectories(directory.resolve("outside/data"));
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("source")).resolve("main"), outside.getParent());

        TaskController task = run(task("touch /db/main/data/row", bind()), IN_SOURCE);

        assertThat(outside).isEmptyDirectory();
        assertThat(task.anonymousMounts(Set.of())).hasSize(2);
    }

    private static TaskMount namedVolume() {
        return TaskMount.of(new RuntimeVolume(NAME, "local", Map.of(), Map.of()), "", "/db", false, true);
    }

    private TaskMount bind() throws Exception {
        String source = Files.createDirectories(directory.resolve("source")).toString();
        return new TaskMount(TaskMount.Type.BIND, source, "/db/", false, TaskMount.Propagation.RPRIVATE, 0, 0, false);
    }

    private static TaskDescription task(String script, TaskMount... mounts) {
        return TaskBuilder.of(ContainerConfig.of(NAME)
                        .args(List.of("sh", "-c", script))
                        .mounts(List.of(mounts)))
                .on(NAME);
    }

    private TaskController run(TaskDescription task, ImageVolumeOptions options) throws Exception {
        TaskController controller = runtime.controller(task);
        tasks.add(controller);
        controller.prepare(options);
        controller.start();
        controller.exited().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return controller;
    }

    private static List<String> log(TaskController task) {
        RecordingSink sink = new RecordingSink();
        task.logs(new LogOptions(false, -1, Instant.MIN, true, true), sink);
        assertThat(sink.awaitEnd(TIMEOUT)).isEmpty();
        return sink.texts();
    }

    private static RuntimeVolumes volumes() {
        return runtime.volumes().orElseThrow();
    }

    private static String docker(String... arguments) throws Exception {
        ProcessBuilder command = new ProcessBuilder("docker").redirectErrorStream(true);
        command.command().addAll(List.of(arguments));
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void aReaderSeesTheVolumeThatAWriterHasStoredInTheSource() throws Exception {
        TaskController writer = run(task("touch /db/main/data/row", namedVolume()), IN_SOURCE);
        assertThat(writer.nestedVolumes()).containsExactly("/db/main/data");
        TaskMount readOnly = TaskMount.of(namedVolume().volume().orElseThrow(), "", "/db", true, true);

        TaskController reader = run(
                task("ls /db/main/data/row; touch /db/main/data/other 2>/dev/null || echo read-only", readOnly),
                new ImageVolumeOptions(Map.of(), Set.of("/db"), writer.nestedVolumes()));

        assertThat(log(reader)).containsExactly("/db/main/data/row", "read-only");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAFilledVolumeCoversTheFilesOfTheSource(boolean readOnly) throws Exception {
        String script = "mkdir -p /source/code /source/main/data; touch /source/code/old /source/main/data/row";
        docker("run", "--rm", "--network=none", "-v", NAME + ":/source", "busybox", "sh", "-c", script);
        TaskMount source = TaskMount.of(namedVolume().volume().orElseThrow(), "", "/db", readOnly, true);

        TaskController task = run(task("ls -d /db/code/* /db/main/data/*", source), IN_SOURCE);

        assertThat(log(task)).containsExactly("/db/code/sub", "/db/main/data/row");
        assertThat(task.anonymousMounts(Set.of()))
                .extracting(AnonymousMount::target)
                .containsExactly("/db/code");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewVolumeDoesNotHideTheFilesOfASourceThatTheReplicaHasUsed(boolean isBind) throws Exception {
        TaskMount source = isBind ? bind() : namedVolume();
        ImageVolumeOptions added = new ImageVolumeOptions(Map.of(), Set.of("/db"), Set.of(), Set.of("/db"), Set.of());
        docker(
                "run",
                "--rm",
                "--network=none",
                "-v",
                (isBind ? source.source() : NAME) + ":/source",
                "busybox",
                "mkdir",
                "-p",
                "/source/code");
        run(task("true", source), added);
        docker(
                "run",
                "--rm",
                "--network=none",
                "-v",
                (isBind ? source.source() : NAME) + ":/source",
                "busybox",
                "touch",
                "/source/code/upload");

        assertThatThrownBy(() -> run(task("true", source), added))
                .hasMessageContaining("new VOLUME /db/code would hide the files");

        ImageVolumeOptions known =
                new ImageVolumeOptions(Map.of(), Set.of("/db"), Set.of(), Set.of("/db"), Set.of("/db/code"));
        assertThat(log(run(task("ls /db/code", source), known))).containsExactly("sub");
    }

    @Test
    void anEmptyVolumeBelowAReadOnlyMountThatIsNoSourceIsWritable() throws Exception {
        Path source = Path.of(bind().source());
        Files.createDirectories(source.resolve("main/data"));
        Files.createDirectories(source.resolve("code"));
        TaskMount readOnly = new TaskMount(
                TaskMount.Type.BIND, source.toString(), "/db", true, TaskMount.Propagation.RPRIVATE, 0, 0, false);

        TaskController task = run(task("touch /db/main/data/cache && echo written", readOnly), ImageVolumeOptions.NONE);

        assertThat(log(task)).containsExactly("written");
    }
}
