package org.skep.ingress.proxy;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's HAProxy, which runs detached from the daemon. The name of a process's socket contains the process's ports
 * and the digest of its configuration, so a restarted daemon can adopt the process. Not thread-safe.
 */
final class Haproxy {

    private static final Logger LOG = LoggerFactory.getLogger(Haproxy.class);

    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(5);
    private static final long HANDOVER_POLL_MILLIS = 10;
    private static final String SOCKET_SUFFIX = ".sock";

    /** The configuration requires 2.6. In 3.1.0, {@code -D} exits before the process has read its certificates. */
    private static final Pattern UNSUPPORTED_VERSION =
            Pattern.compile("Proxy version ((1\\.\\d+|2\\.[0-5]|3\\.1\\.0)\\b[.\\d]*)");

    /** Matches only the program and libraries, because shared memory is always listed as deleted. */
    private static final Pattern DELETED_CODE = Pattern.compile("/(haproxy|[^/]*\\.so)[^/]* \\(deleted\\)$");

    private final ProxyFiles files;
    private final String searchPath;
    private ProxyUpdater updater;

    Haproxy(ProxyFiles files) {
        this(files, defaultSearchPath());
    }

    static String defaultSearchPath() {
        return System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/usr/local/sbin";
    }

    /** @param searchPath the directories that may contain the program, separated by colons */
    Haproxy(ProxyFiles files, String searchPath) {
        this.files = files;
        this.searchPath = searchPath;
        updater = new ProxyUpdater(files);
    }

    /** Starts, updates or replaces the process, and clears the plan's changes. All calls must pass the same plan. */
    void apply(ProxyPlan plan) throws IOException, InterruptedException {
        updateOrLaunch(plan);
        plan.clearChanges();
    }

    private void updateOrLaunch(ProxyPlan plan) throws IOException, InterruptedException {
        files.create();
        HaproxyConfig config = new HaproxyConfig(files, plan.options());
        String name = plan.options().httpPort() + "-" + plan.options().httpsPort() + "-" + config.digest() + "-";
        Optional<AdminSocket> running = findRunning();
        if (running.isPresent()
                && fileName(running.get()).startsWith(name)
                && !usesReplacedCode(running.get())
                && updater.update(running.get(), plan)) {
            return;
        }
        // A new process can have the socket of a process that has ended.
        updater = new ProxyUpdater(files);
        try {
            launch(config, plan, name, running);
        } catch (IOException e) {
            // The old process keeps serving, and must not keep an outdated list of tasks.
            if (running.isPresent()) {
                updater.update(running.get(), plan);
            }
            throw e;
        }
    }

    boolean isRunning() throws IOException {
        return findRunning().isPresent();
    }

    /** Whether a process runs, with the installed versions of the program and its libraries. */
    boolean isCurrent() throws IOException {
        Optional<AdminSocket> running = findRunning();
        return running.isPresent() && !usesReplacedCode(running.get());
    }

    /** A package upgrade reloads only {@code haproxy.service}, so security updates would not reach this process. */
    private static boolean usesReplacedCode(AdminSocket socket) throws IOException {
        Path maps = Path.of("/proc", processId(socket), "maps");
        try {
            return Files.readAllLines(maps, StandardCharsets.ISO_8859_1).stream()
                    .anyMatch(DELETED_CODE.asPredicate());
        } catch (AccessDeniedException | NoSuchFileException e) {
            // The process belongs to another user, so a daemon without CAP_SYS_PTRACE cannot read the file.
            LOG.debug("Cannot read {}", maps, e);
            return false;
        }
    }

    Optional<AdminSocket> findRunning() throws IOException {
        for (AdminSocket socket : sockets()) {
            if (socket.isListening()) {
                return Optional.of(socket);
            }
        }
        return Optional.empty();
    }

    /** Returns the sockets, newest first. */
    private List<AdminSocket> sockets() throws IOException {
        try (Stream<Path> entries = Files.list(files.directory())) {
            return entries.filter(path -> path.toString().endsWith(SOCKET_SUFFIX))
                    .map(AdminSocket::new)
                    .sorted(Comparator.comparingInt(Haproxy::generation).reversed())
                    .toList();
        }
    }

    /** Returns {@code HTTP_PORT-HTTPS_PORT-DIGEST-GENERATION.sock}. */
    private static String fileName(AdminSocket socket) {
        return socket.path().getFileName().toString();
    }

    private static int generation(AdminSocket socket) {
        String name = fileName(socket);
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1, name.lastIndexOf('.')));
    }

    /** Starts a process, which takes over the listening sockets of the previous process. */
    private void launch(HaproxyConfig config, ProxyPlan plan, String name, Optional<AdminSocket> previous)
            throws IOException, InterruptedException {
        String program = findProgram();
        requireSupported(program);
        List<String> command =
                new ArrayList<>(List.of(program, "-D", "-f", files.config().toString()));
        List<String> ownPorts = List.of();
        if (previous.isPresent()) {
            command.addAll(List.of("-x", previous.get().path().toString(), "-sf", processId(previous.get())));
            ownPorts = List.of(fileName(previous.get()).split("-")).subList(0, 2);
        }
        for (int port : List.of(plan.options().httpPort(), plan.options().httpsPort())) {
            if (!ownPorts.contains(Integer.toString(port))) {
                requireFree(plan.options().publishAddress().orElse("0.0.0.0"), port);
            }
        }
        List<AdminSocket> oldSockets = sockets();
        int generation = oldSockets.isEmpty() ? 1 : generation(oldSockets.get(0)) + 1;
        try {
            config.write(plan, files.directory().resolve(name + generation + SOCKET_SUFFIX));
            run(command);
        } finally {
            // HAProxy reads the keys only when it starts.
            DirectoryTree.delete(files.certificates());
        }
        if (previous.isPresent()) {
            awaitListenersClosed(previous.get());
        }
        for (AdminSocket socket : oldSockets) {
            Files.deleteIfExists(socket.path());
        }
        LOG.info(
                "{} HAProxy for {} routes",
                previous.isPresent() ? "Reloaded" : "Started",
                plan.routes().entries().size());
    }

    /** The old process applies its rules to new connections until it has handled the signal of the new process. */
    private static void awaitListenersClosed(AdminSocket old) throws InterruptedException {
        long deadline = System.nanoTime() + HANDOVER_TIMEOUT.toNanos();
        try {
            while (old.isListening()) {
                if (System.nanoTime() - deadline > 0) {
                    LOG.warn(
                            "The old HAProxy process still listens {} s after the reload",
                            HANDOVER_TIMEOUT.toSeconds());
                    return;
                }
                Thread.sleep(HANDOVER_POLL_MILLIS);
            }
        } catch (IOException e) {
            LOG.debug("Cannot reach the old HAProxy process", e);
        }
    }

    String findProgram() throws IOException {
        return findProgram(searchPath);
    }

    static String findProgram(String searchPath) throws IOException {
        return ChildProcess.find("haproxy", searchPath)
                .orElseThrow(() -> new IOException("haproxy is missing (package haproxy, version 2.6 or later)"))
                .toString();
    }

    private void requireSupported(String program) throws IOException, InterruptedException {
        run(List.of(program, "-v"));
        requireSupported(program, Files.readString(files.log(), StandardCharsets.ISO_8859_1));
    }

    /** @param output the output of {@code haproxy -v} */
    static void requireSupported(String program, String output) throws IOException {
        Matcher version = UNSUPPORTED_VERSION.matcher(output);
        if (version.find()) {
            throw new IOException(
                    program + " has version " + version.group(1) + " (install version 2.6 or later, except 3.1.0)");
        }
    }

    private static String processId(AdminSocket socket) throws IOException {
        return socket.table("show info").stream()
                .filter(row -> row.size() == 2 && row.get(0).equals("Pid:"))
                .findFirst()
                .orElseThrow(() -> new IOException("HAProxy did not report its process ID"))
                .get(1);
    }

    /** If a new process cannot bind a port, the process pauses the old process's listeners while it retries. */
    private static void requireFree(String address, int port) throws IOException {
        try (ServerSocketChannel listener = ServerSocketChannel.open()) {
            listener.bind(new InetSocketAddress(address, port));
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on port " + port + ": " + IoReasons.of(e)
                            + " (free the port, or choose another port with \"plugin set ingress\")",
                    e);
        }
    }

    /** Writes the output to the log. With {@code -D}, the command exits when the new process listens, or has failed. */
    private void run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(new File("/"))
                .redirectInput(new File("/dev/null"))
                .redirectOutput(files.log().toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        Process process = ChildProcess.start(builder);
        if (!process.waitFor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IOException("HAProxy did not start within " + START_TIMEOUT.toSeconds() + " s");
        }
        if (process.exitValue() != 0) {
            // Omit the process ID, so that the message is the same for each attempt.
            String alert = Files.readAllLines(files.log(), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("[ALERT]"))
                    .map(line -> line.replaceFirst("^.*? : ", ""))
                    .findFirst()
                    .orElse("exit status " + process.exitValue());
            throw new IOException("HAProxy did not start: " + alert);
        }
    }

    /** Ends the process and the replaced processes that still have connections, and deletes all files. */
    void stop() throws IOException {
        if (!Files.exists(files.directory())) {
            return;
        }
        String arguments = " -D -f " + files.config();
        ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(arguments))
                .forEach(ProcessHandle::destroy);
        DirectoryTree.delete(files.directory());
        LOG.info("Stopped HAProxy");
    }
}
