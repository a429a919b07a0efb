package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.skep.api.testing.FreePort;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.SkepdProcess;

/** A {@code skepd} process with a dedicated state directory. Closing it also stops its tasks. */
final class SkepNode implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    /** A proxy that cannot exist keeps the daemon from reaching a public CA. Loopback addresses bypass the proxy. */
    private static final String NO_INTERNET = "-Dhttps.proxyHost=no-internet.invalid";

    private final Distribution distribution;
    private final Path stateDir;
    private final List<String> options;
    private List<String> sharedSshOptions = List.of();
    private final int sshPort;
    private Process process;
    private int startCount;
    private String heapOption = "";

    SkepNode(Path stateDir, String... options) {
        this(Distribution.unpack(), stateDir, options);
    }

    SkepNode(Distribution distribution, Path stateDir, String... options) {
        this.distribution = distribution;
        this.stateDir = stateDir;
        this.options = List.of(options);
        this.sshPort = FreePort.next();
    }

    /** A running node with the process runtime that is not in a swarm yet. */
    static SkepNode started(String name) {
        SkepNode node = new SkepNode(Distribution.workDirectory(name).resolve("state"), "--runtime", "process");
        node.start();
        return node;
    }

    /** Initializes a swarm on free ports. */
    void init() {
        String address = "127.0.0.1:" + FreePort.next();
        skep("swarm", "init", "--listen-addr", address, "--advertise-addr", address)
                .expectSuccess();
    }

    Path stateDir() {
        return stateDir;
    }

    int sshPort() {
        return sshPort;
    }

    /** Applies from the next start. */
    void setHeap(int mebibytes) {
        heapOption = " -Xmx" + mebibytes + "m";
    }

    /** Starts the daemon and waits until it is ready. */
    void start() {
        launch();
        await("skepd in " + stateDir + " is ready")
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    if (!process.isAlive()) {
                        throw new AssertionError("skepd exited with " + process.exitValue() + "\n" + consoleOutput());
                    }
                    return consoleOutput().contains(" ready: ");
                });
    }

    /** Starts the daemon without waiting for it. */
    void launch() {
        List<String> command = new ArrayList<>(List.of(distribution.skepd()));
        command.addAll(arguments());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .merge(
                        "SKEPD_OPTS",
                        SkepdProcess.SHORT_LIVED + " " + NO_INTERNET + heapOption,
                        (inherited, own) -> inherited + " " + own);
        try {
            process = builder.redirectErrorStream(true)
                    .redirectOutput(consoleFile(++startCount).toFile())
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> arguments() {
        List<String> arguments =
                new ArrayList<>(List.of("--state-dir", stateDir.toString(), "--ssh-addr", "127.0.0.1:" + sshPort));
        arguments.addAll(options);
        return arguments;
    }

    /** Runs {@code skepd} with this node's arguments plus extra arguments, and waits for it to exit. */
    Result skepd(String... extraArguments) {
        List<String> command = new ArrayList<>(List.of(distribution.skepd()));
        command.addAll(arguments());
        command.addAll(Arrays.asList(extraArguments));
        return ProcessRunner.run(command, new byte[0], Map.of());
    }

    Result skep(String... arguments) {
        return skepWithInput("", arguments);
    }

    /**
     * Creates a service without contacting a registry, and waits for its tasks. Commands monitor the service for 100 ms
     * instead of five seconds.
     */
    void createService(String name, String... arguments) {
        List<String> command = new ArrayList<>(List.of("service", "create", "--name", name));
        command.addAll(List.of("--no-resolve-image", "--update-monitor", "100ms", "--rollback-monitor", "100ms"));
        command.addAll(Arrays.asList(arguments));
        skep(command.toArray(String[]::new)).expectSuccess();
    }

    Result skepWithInput(String input, String... arguments) {
        return skepWithInput(input.getBytes(StandardCharsets.UTF_8), arguments);
    }

    Result skepWithInput(byte[] input, String... arguments) {
        return ProcessRunner.run(skepCommand(arguments), input, Map.of());
    }

    List<String> skepCommand(String... arguments) {
        List<String> command = new ArrayList<>(List.of(distribution.skep(), "--state-dir", stateDir.toString()));
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    /** Runs the Docker CLI against this node. */
    Result docker(String... arguments) {
        return docker(new byte[0], arguments);
    }

    Result docker(byte[] input, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("docker", "--host", "unix://" + stateDir.resolve("docker.sock")));
        command.addAll(Arrays.asList(arguments));
        return ProcessRunner.run(command, input, Map.of("DOCKER_BUILDKIT", "0"));
    }

    /** Runs a command through the OpenSSH client, with the key that the daemon generated for local use. */
    Result ssh(String... arguments) {
        return sshAs("local", stateDir.resolve("ssh/client_key"), "", arguments);
    }

    Result sshAs(String user, Path key, String input, String... arguments) {
        List<String> command = new ArrayList<>(sshCommand(user, key));
        command.addAll(Arrays.asList(arguments));
        return ProcessRunner.run(command, input.getBytes(StandardCharsets.UTF_8), Map.of());
    }

    /**
     * Sends a request to the Docker API over SSH, and returns the response with its status line and headers.
     *
     * @param call the method and the path
     */
    String requestAs(String user, Path key, String call, String json) {
        String request = call
                + " HTTP/1.1\r\nHost: skep\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: "
                + json.length() + "\r\n\r\n" + json;
        String response = sshAs(user, key, request, "docker system dial-stdio").out();
        assertThat(response).startsWith("HTTP/1.1 ");
        return response;
    }

    /** Makes the SSH commands of each user share one connection, which ends with the daemon. */
    void shareSshConnections(Path socketDirectory) {
        sharedSshOptions = List.of(
                "-o", "ControlMaster=auto", "-o", "ControlPersist=60", "-o", "ControlPath=" + socketDirectory + "/%r");
    }

    List<String> sshCommand(String user, Path key, String... sshOptions) {
        List<String> command = new ArrayList<>(List.of(
                "ssh",
                "-p",
                Integer.toString(sshPort),
                "-i",
                key.toString(),
                "-o",
                "IdentitiesOnly=yes",
                "-o",
                "StrictHostKeyChecking=no",
                "-o",
                "UserKnownHostsFile=/dev/null",
                "-o",
                "LogLevel=ERROR",
                "-o",
                "BatchMode=yes"));
        command.addAll(sharedSshOptions);
        command.addAll(Arrays.asList(sshOptions));
        command.add(user + "@127.0.0.1");
        return command;
    }

    long pid() {
        return process.pid();
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** SIGTERM, as a service manager sends it. Returns the exit status. */
    int stop() {
        process.destroy();
        return awaitExit(STOP_TIMEOUT);
    }

    void kill() {
        process.destroyForcibly();
        awaitExit(STOP_TIMEOUT);
    }

    int awaitExit(Duration timeout) {
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(
                        "skepd " + process.pid() + " is still running after " + timeout + "\n" + consoleOutput());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Task directories of the process runtime. */
    List<Path> tasksOnDisk() {
        Path tasks = stateDir.resolve("tasks");
        if (!Files.exists(tasks)) {
            return List.of();
        }
        try (Stream<Path> directories = Files.list(tasks)) {
            return directories.filter(Files::isDirectory).toList();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the daemon's output since its last start. */
    String consoleOutput() {
        try {
            return Files.readString(consoleFile(startCount));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private Path consoleFile(int start) {
        return stateDir.resolveSibling("console-" + start + ".txt");
    }

    /** The daemon's log, for the message of a failing test. */
    String log() {
        try {
            return Files.readString(stateDir.resolve("log/skepd.log"));
        } catch (IOException e) {
            return "no log: " + e.getMessage();
        }
    }

    /** Leaves the swarm, if there is one, which stops the tasks. */
    void leave() {
        if (Files.exists(stateDir.resolve("node.json"))) {
            if (!isRunning()) {
                start();
            }
            skep("swarm", "leave", "--force").expectSuccess();
        }
    }

    @Override
    public void close() {
        try {
            // Tasks outlive the daemon, so leave the swarm first.
            leave();
        } finally {
            if (isRunning()) {
                terminate();
            }
        }
    }

    private void terminate() {
        process.destroy();
        try {
            if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
