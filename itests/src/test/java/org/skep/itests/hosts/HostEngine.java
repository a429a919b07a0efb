package org.skep.itests.hosts;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.itests.Distribution;
import org.skep.itests.ProcessRunner;
import org.skep.itests.ProcessRunner.Result;

/** The Docker Engine of a virtual host. */
public final class HostEngine {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final String CLASSIC_STORE = "\"features\": {\"containerd-snapshotter\": false}";
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

    private final VirtualHost host;
    private final String cgroup;
    private String searchPath = System.getenv("PATH");
    private String configurationJson = "{" + CLASSIC_STORE + "}";
    private List<String> extraArguments = List.of();
    private Process process;

    HostEngine(VirtualHost host, String cgroup) {
        this.host = host;
        this.cgroup = cgroup + "/" + host.name();
    }

    /** Returns a colon-separated search path for each older engine on the machine. */
    public static List<String> oldVersions() {
        return Stream.of(System.getenv().getOrDefault("SKEP_OLD_ENGINES", "").split(","))
                .filter(directories -> !directories.isEmpty())
                .toList();
    }

    void prependToPath(String directories) {
        searchPath = directories + ":" + searchPath;
    }

    /** Takes effect at the next launch. */
    void useContainerdStore() {
        configurationJson = "{\"features\": {\"containerd-snapshotter\": true}}";
    }

    /** Restarts the engine with these members in its {@code daemon.json}, and loads the test images again. */
    public void reconfigure(List<String> members) {
        configurationJson =
                Stream.concat(Stream.of(CLASSIC_STORE), members.stream()).collect(Collectors.joining(", ", "{", "}"));
        // With userns-remap, the remapped root must reach the engine's data directory.
        host.run("chmod", "o+x", host.home().getParent().toString()).expectSuccess();
        restart();
        loadImages(List.of(host));
    }

    public boolean hasContainerdStore() {
        return docker("info", "--format", "{{.DriverStatus}}").expectSuccess().contains("io.containerd.snapshotter");
    }

    public int majorVersion() {
        return Integer.parseInt(docker("version", "--format", "{{.Server.Version}}")
                .expectSuccess()
                .split("\\.")[0]);
    }

    public void launch() {
        makeDataMountShared();
        try {
            Path configuration = host.home().resolve("daemon.json");
            Files.writeString(configuration, configurationJson);
            List<String> dockerd = new ArrayList<>(List.of(
                    "env",
                    "PATH=" + searchPath,
                    "dockerd",
                    "--config-file",
                    configuration.toString(),
                    "--data-root",
                    dataDirectory().toString(),
                    "--host",
                    "unix:///run/docker.sock",
                    "--exec-opt",
                    "native.cgroupdriver=cgroupfs",
                    "--cgroup-parent",
                    "/" + cgroup));
            dockerd.addAll(extraArguments);
            process = new ProcessBuilder(host.command(dockerd))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            host.home().resolve("dockerd.log").toFile()))
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Makes the data directory a shared mount, as all mounts are under systemd. Otherwise each engine start mounts the
     * directory again, which hides mounts that the previous run created during shutdown, and those containers can never
     * be removed.
     */
    private void makeDataMountShared() {
        String once = "mkdir -p \"$0\"; mountpoint -q \"$0\" || mount --bind --make-shared \"$0\" \"$0\"";
        host.run("sh", "-c", once, dataDirectory().toString()).expectSuccess();
    }

    /** Restarts the engine as a service manager would, which also stops its containers. */
    public void restart() {
        stop();
        launch();
        awaitReady();
    }

    /** Restarts the engine with more arguments, which replace those of an earlier call. */
    public void restartWith(String... arguments) {
        extraArguments = List.of(arguments);
        restart();
    }

    public void stop() {
        ProcessRunner.run(List.of("kill", "-s", "TERM", Long.toString(pid()))).expectSuccess();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Suspends the engine until {@link #thaw}. Its containers keep running. */
    public void freeze() {
        ProcessRunner.run(List.of("kill", "-s", "STOP", Long.toString(pid()))).expectSuccess();
    }

    public void thaw() {
        ProcessRunner.run(List.of("kill", "-s", "CONT", Long.toString(pid()))).expectSuccess();
        host.sandbox().resumeNsenterProcesses();
    }

    public void awaitReady() {
        await("the engine of " + host + " is ready, see " + host.home().resolve("dockerd.log"))
                .atMost(START_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> docker("version").status() == 0);
    }

    /** Loads the test images into all engines, so that the image IDs are the same on every host. */
    static void loadImages(List<VirtualHost> hosts) {
        String archive = hosts.get(0).engine().imageArchive().toString();
        hosts.parallelStream()
                .forEach(host ->
                        host.engine().docker("load", "-q", "-i", archive).expectSuccess());
    }

    /** Builds the test images once for each kind of engine, because the engines save different formats. */
    private Path imageArchive() {
        String kind = docker("info", "--format", "{{.ServerVersion}}-{{.Driver}}")
                .expectSuccess()
                .strip();
        Path script = Distribution.sources().resolve(".ci/images");
        return Distribution.sharedFile("images-" + kind + ".tar", script, file -> {
            host.run(script.toString()).expectSuccess();
            docker("save", "-o", file.toString(), "busybox", "alpine", "web", "crash")
                    .expectSuccess();
        });
    }

    /** Returns the engine's PID in the machine's PID namespace. */
    public long pid() {
        return process.descendants()
                .filter(p -> p.info().command().orElse("").endsWith("/dockerd"))
                .mapToLong(ProcessHandle::pid)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no engine on " + host));
    }

    public Result docker(String... arguments) {
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(Arrays.asList(arguments));
        return host.run(command.toArray(String[]::new));
    }

    private Path dataDirectory() {
        return host.home().resolve("docker");
    }

    /** Deletes the engine's data. The host must be powered off. */
    void discard() {
        if (Files.exists(dataDirectory())) {
            ProcessRunner.run(
                    List.of("rm", "-rf", "--one-file-system", dataDirectory().toString()));
        }
        removeCgroups(cgroup);
    }

    /** Removes empty control groups of this name, in every hierarchy. */
    static void removeCgroups(String name) {
        try (Stream<Path> hierarchies = Stream.concat(Stream.of(CGROUPS), Files.list(CGROUPS))) {
            hierarchies
                    .map(h -> h.resolve(name))
                    .filter(Files::isDirectory)
                    .forEach(group -> ProcessRunner.run(
                            List.of("find", group.toString(), "-depth", "-type", "d", "-exec", "rmdir", "{}", "+")));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
