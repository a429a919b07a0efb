package org.skep.sandbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.util.ChildProcess;

/** Runs each node as a skepd of the user, with its own state directory and loopback address. Requires Linux. */
final class ProcessNodes implements Nodes {

    private static final Pattern NODE_ID = Pattern.compile("\"nodeId\"\\s*:\\s*\"(\\w+)\"");
    private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int OUTPUT_BYTES = 4096;

    private final Context context;
    private final SandboxDirectory directory;
    private final Settings settings;
    private final NodeProcesses processes;

    ProcessNodes(Context context, Settings settings) {
        this.context = context;
        this.directory = context.directory();
        this.settings = settings;
        this.processes = new NodeProcesses(context);
    }

    void create() throws IOException {
        for (String node : settings.nodes()) {
            directory.write(node + ".conf", """
                    hostname = %s
                    publish-addr = %s
                    ssh-addr = %2$s:%d
                    ui-addr = 127.0.0.1:0
                    reboot-command = echo 'this node has no host to reboot: use skep-sandbox restart, or start --containers' >&2 && exit 1
                    runtime = %s
                    """.formatted(
                            node,
                            address(node),
                            settings.addresses().sshPort(node),
                            settings.engine()
                                    .map(engine -> "docker\ndocker-host = " + engine.host())
                                    .orElse("process")));
        }
    }

    @Override
    public String address(String node) {
        return settings.addresses().host(node);
    }

    @Override
    public String managerAddress(String node) {
        return address(node) + ":" + settings.addresses().firstPort();
    }

    @Override
    public List<String> running() throws IOException {
        List<String> running = new ArrayList<>();
        for (String node : settings.nodes()) {
            String pid = directory.read(node + "/lock").strip();
            if (pid.matches("\\d+") && processes.belongsTo(pid, List.of(node))) {
                running.add(node);
            }
        }
        return running;
    }

    @Override
    public void powerOn(List<String> nodes) throws IOException, InterruptedException {
        Map<String, Process> daemons = new LinkedHashMap<>();
        for (String node : nodes) {
            daemons.put(node, startDaemon(node));
        }
        for (String node : nodes) {
            context.timeout().await(node + " has started (see " + directory.resolve(node) + "/log/skepd.log)", () -> {
                boolean hasExited = !daemons.get(node).isAlive();
                String output = directory.read(node + ".out").replace("\0", "").strip();
                if (hasExited) {
                    throw new SandboxException(
                            node + " cannot start: " + (output.isEmpty() ? "skepd ended without a message" : output));
                }
                return READY.matcher(output).find();
            });
        }
    }

    private Process startDaemon(String node) throws IOException {
        Path temporary = directory.resolve(node + ".tmp");
        directory.createPrivate(temporary);
        if (Files.isWritable(Path.of("/dev/shm"))) {
            directory.createPrivate(processes.tmpfs(node));
        }
        // The file is cleared and written in place, so that the daemon can report its start on a full disk too.
        Path output = directory.resolve(node + ".out");
        int size = Files.exists(output) ? (int) Math.max(OUTPUT_BYTES, Files.size(output)) : OUTPUT_BYTES;
        Files.write(output, new byte[size], StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        ProcessBuilder daemon = new ProcessBuilder(
                        "sh",
                        "-c",
                        "exec setsid \"$@\" </dev/null 1<>\"$0\" 2>&1",
                        output.toString(),
                        context.program("skepd"),
                        "--state-dir",
                        directory.resolve(node).toString())
                .directory(new File("/"));
        Map<String, String> variables = daemon.environment();
        Stream.of("SKEPD_INSTALLED", "SKEP_STATE_DIR", "SKEP_HOST", "SKEP_SSH_CONFIG")
                .forEach(variables::remove);
        variables.put(NodeProcesses.VARIABLE, directory.resolve(node).toString());
        variables.put("SKEPD_CONFIG", directory.resolve(node + ".conf").toString());
        variables.put("SKEPD_TMPFS", processes.tmpfs(node).toString());
        variables.put("SKEPD_SANDBOX", directory.resolve("exchange").toString());
        variables.put("TMPDIR", temporary.toString());
        // The optimizing compiler costs memory and start time. Class-data archives would be written outside the
        // sandbox.
        variables.put(
                "SKEPD_OPTS",
                "-XX:TieredStopAtLevel=1 -Dskep.cds.after=1000000000 -Djava.io.tmpdir=" + temporary + " "
                        + variables.getOrDefault("SKEPD_OPTS", ""));
        return ChildProcess.start(daemon);
    }

    @Override
    public void powerOff(List<String> nodes) throws IOException, InterruptedException {
        processes.kill(nodes);
        for (String node : nodes) {
            Matcher id = NODE_ID.matcher(directory.read(node + "/node.json"));
            if (settings.engine().isPresent() && id.find()) {
                new Engine(settings.engine().get(), context.timeout()).removeContainers("org.skep.node=" + id.group(1));
            }
            for (String task : SandboxDirectory.entries(directory.resolve(node + "/tasks"))) {
                // Only the tasks of root have control groups.
                boolean _ = new File("/sys/fs/cgroup/skep", task).delete();
            }
            unmountBelow(directory.resolve(node));
            if (directory.isOwn(processes.tmpfs(node))) {
                SandboxDirectory.deleteTree(processes.tmpfs(node));
            }
        }
    }

    /** Also works without the directory, and for nodes that the settings do not have. */
    void remove() throws IOException, InterruptedException {
        powerOff(NodeProcesses.ALL_NODES);
        unmountBelow(directory.path());
    }

    /** A deletion must never reach the data of a mounted volume. */
    private void unmountBelow(Path path) throws IOException, InterruptedException {
        for (String line :
                Files.readAllLines(Path.of("/proc/self/mountinfo"), ISO_8859_1).reversed()) {
            String bytes = OCTAL_ESCAPE
                    .matcher(line.split(" ", -1)[4])
                    .replaceAll(
                            match -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(match.group(1), 8))));
            if (bytes.startsWith(path + "/")) {
                String mount = new String(bytes.getBytes(ISO_8859_1), UTF_8);
                run("", List.of("umount", "--lazy", mount));
            }
        }
    }

    @Override
    public String skep(String node, String input, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                context.program("skep"), "--state-dir", directory.resolve(node).toString()));
        command.addAll(List.of(arguments));
        return run(input, command);
    }

    /** Returns only the program's standard output. If the program fails, its own message is part of the error. */
    private String run(String input, List<String> command) throws IOException, InterruptedException {
        String name = "'" + String.join(" ", command) + "'";
        Process process = ChildProcess.start(new ProcessBuilder(command));
        try {
            Future<byte[]> errors = Timeout.start(process.getErrorStream()::readAllBytes);
            return context.timeout().call(name + " has ended", () -> {
                try (OutputStream stream = process.getOutputStream()) {
                    stream.write(input.getBytes(UTF_8));
                }
                String output = new String(process.getInputStream().readAllBytes(), UTF_8);
                if (process.waitFor() != 0) {
                    throw new SandboxException(name + " failed: " + new String(errors.get(), UTF_8).strip());
                }
                return output;
            });
        } finally {
            ChildProcess.kill(process);
        }
    }

    @Override
    public String hostKey(String node) throws IOException {
        return Files.readString(directory.resolve(node + "/ssh/host_key.pub"));
    }

    @Override
    public void writeExchangeFile(String name, String text) throws IOException {
        directory.write("exchange/" + name, text);
    }

    @Override
    public String awaitRequestedPorts(String known, Duration time) throws IOException, InterruptedException {
        Thread.sleep(POLL_INTERVAL);
        return directory.read("exchange/requested-ports");
    }

    @Override
    public Closeable open(Port port) throws IOException, InterruptedException {
        try {
            return NodeForwarder.open(AddressBlock.LOCALHOST, port, directory.resolve("exchange/nodes"));
        } catch (BindException e) {
            throw port.isPrivileged() && directory.uid() != 0
                    ? new SandboxException("a port below 1024 requires root, or 'skep-sandbox start --containers'", e)
                    : e;
        }
    }
}
