package org.skep.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.util.ChildProcess;

/** The commands for an existing sandbox. */
final class Sandbox {

    private final Context context;
    private final SandboxDirectory directory;
    private final Settings settings;
    private final Nodes nodes;

    Sandbox(Context context) throws IOException {
        this.context = context;
        this.directory = context.directory();
        this.settings = directory.settings();
        this.nodes = Nodes.of(context, settings);
    }

    Nodes nodes() {
        return nodes;
    }

    void list() throws IOException, InterruptedException {
        List<String> running = nodes.running();
        String format = "%-7s %-9s %-9s %-13s %s\n";
        System.out.print(format.formatted("NODE", "STATE", "ROLE", "ADDRESS", "SSH"));
        for (String node : settings.nodes()) {
            boolean runs = running.contains(node);
            System.out.print(format.formatted(
                    node,
                    runs ? "Running" : "Stopped",
                    runs ? role(node) : "-",
                    nodes.address(node),
                    Files.exists(directory.resolve("ssh_config")) ? "ssh -F " + sshConfig() + " " + node : "-"));
        }
    }

    void listPorts() throws IOException, InterruptedException {
        requirePublisher();
        requireAny(nodes.running());
        String format = "%-21s %-20s %s\n";
        System.out.print(format.formatted("ADDRESS", "SERVICE", "STATUS"));
        directory
                .read("ports")
                .lines()
                .map(line -> line.split("\t", 3))
                .forEach(fields -> System.out.print(format.formatted(
                        "localhost:" + fields[0], fields[1], fields[2].isEmpty() ? "Open" : "Closed: " + fields[2])));
    }

    /** Returns the exit status of the client. */
    int ssh(Optional<String> name, List<String> command) throws IOException, InterruptedException {
        String node = reachableNode(name);
        List<String> line = new ArrayList<>();
        ProcessBuilder client = new ProcessBuilder(line).inheritIO();
        if (settings.hasContainers()) {
            // Unlike OpenSSH, Skep's client gives the node the files of this machine.
            line.add(context.program("skep"));
            line.addAll(command);
            client.environment().remove("SKEP_STATE_DIR");
            client.environment().put("SKEP_HOST", "ssh://" + node);
            client.environment().put("SKEP_SSH_CONFIG", sshConfig());
        } else if (ChildProcess.find("ssh").isPresent() && Files.exists(directory.resolve("ssh_config"))) {
            line.addAll(List.of("ssh", "-F", sshConfig(), "-o", "SendEnv=SKEP_PWD", "--", node));
            // SSH joins its arguments, and the node splits them again.
            command.forEach(word -> line.add(command.size() > 1 ? quote(word) : word));
            // The node resolves relative file names in this directory.
            client.environment().put("SKEP_PWD", System.getProperty("user.dir"));
        } else {
            System.err.println("No SSH client was found, so this session uses the local client of " + node + ".");
            line.addAll(List.of(
                    context.program("skep"),
                    "--state-dir",
                    directory.resolve(node).toString()));
            line.addAll(command);
        }
        Process process = ChildProcess.start(client);
        try {
            return process.waitFor();
        } catch (InterruptedException _) {
            // A signal has ended this program, which only stands for the client.
            process.destroy();
            return process.waitFor();
        }
    }

    private static String quote(String word) {
        return word.matches("[\\w./:=@+,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    void printVariables(Optional<String> name, boolean docker) throws IOException, InterruptedException {
        String node = reachableNode(name);
        if (docker && settings.engine().isEmpty()) {
            throw new SandboxException("--docker requires a sandbox that runs images, because Docker's client would run"
                    + " their commands on this machine without a warning: use 'skep-sandbox start --containers'");
        }
        String line = settings.hasContainers()
                ? "unset SKEP_STATE_DIR; export SKEP_HOST=ssh://" + node + " SKEP_SSH_CONFIG=" + sshConfig()
                : "unset SKEP_HOST SKEP_SSH_CONFIG; export SKEP_STATE_DIR=" + directory.resolve(node);
        // A client that already uses the sandbox follows to the other node.
        DockerConfig config = new DockerConfig(System.getenv());
        if (docker || config.isSandboxSocket(directory.path())) {
            var socket = directory.resolve(node + "/docker.sock");
            if (settings.hasContainers()) {
                requirePublisher();
                if (!Files.exists(socket)) {
                    throw new SandboxException(
                            "cannot use " + socket + ": see " + directory.resolve("publish-ports.log"));
                }
            }
            line += " " + DockerConfig.REPLACED_HOST + "="
                    + quote(config.userHost().orElse("")) + " DOCKER_HOST=unix://" + socket;
        }
        System.out.println(line);
    }

    void load(List<String> images) throws IOException, InterruptedException {
        if (!(nodes instanceof ContainerNodes containers)) {
            throw new SandboxException(
                    "load requires nodes with their own engines: use 'skep-sandbox start --containers'");
        }
        List<String> running = nodes.running();
        for (String node : settings.nodes()) {
            requireRunning(node, running);
        }
        containers.load(images);
    }

    void kill(List<String> names) throws IOException, InterruptedException {
        List<String> selected = select(names);
        powerOff(selected);
        selected.forEach(System.out::println);
    }

    void restart(List<String> names) throws IOException, InterruptedException {
        List<String> selected = select(names);
        powerOff(selected);
        PublisherProcess publisher = new PublisherProcess(context);
        if (!publisher.isRunning()) {
            // The new publisher opens all ports again, so the ports of its predecessor must be closed.
            if (nodes instanceof ContainerNodes containers) {
                containers.ports().closeAll();
            }
            publisher.start();
        }
        powerOn(selected);
        selected.forEach(System.out::println);
    }

    void powerOn(List<String> selected) throws IOException, InterruptedException {
        nodes.powerOn(selected);
        forwardTo(nodes.running());
    }

    private void powerOff(List<String> selected) throws IOException, InterruptedException {
        directory.createPrivate(directory.resolve("exchange"));
        forwardTo(nodes.running().stream()
                .filter(node -> !selected.contains(node))
                .toList());
        nodes.powerOff(selected);
    }

    /** Selects the nodes that the ports on localhost use. */
    private void forwardTo(List<String> running) throws IOException, InterruptedException {
        StringBuilder addresses = new StringBuilder();
        for (String node : running) {
            addresses.append(nodes.address(node)).append('\n');
        }
        nodes.writeExchangeFile("nodes", addresses.toString());
    }

    private List<String> select(List<String> names) throws SandboxException {
        for (String name : names) {
            if (!settings.nodes().contains(name)) {
                throw new SandboxException("there is no node '" + name + "' in the sandbox: use one of "
                        + String.join(", ", settings.nodes()));
            }
        }
        return names.stream().distinct().toList();
    }

    /** Without a name, returns the first manager that runs. */
    private String reachableNode(Optional<String> name) throws IOException, InterruptedException {
        List<String> running = nodes.running();
        if (name.isPresent()) {
            requireRunning(select(List.of(name.get())).getFirst(), running);
        }
        requireAny(running);
        if (settings.engine().filter(engine -> !engine.isLocal()).isPresent()) {
            requirePublisher();
        }
        if (name.isPresent()) {
            return name.get();
        }
        for (String node : running) {
            if (role(node).equals("manager")) {
                return node;
            }
        }
        return running.getFirst();
    }

    private void requireAny(List<String> running) throws SandboxException {
        if (running.isEmpty()) {
            throw new SandboxException("no node is running: start them with " + restartAll());
        }
    }

    private static void requireRunning(String node, List<String> running) throws SandboxException {
        if (!running.contains(node)) {
            throw new SandboxException(node + " is not running: start it with 'skep-sandbox restart " + node + "'");
        }
    }

    private void requirePublisher() throws SandboxException {
        if (!new PublisherProcess(context).isRunning()) {
            throw new SandboxException(
                    "the program that opens the ports has ended, as after a reboot: run " + restartAll());
        }
    }

    private String restartAll() {
        return "'skep-sandbox restart " + String.join(" ", settings.nodes()) + "'";
    }

    private String role(String node) throws InterruptedException {
        try {
            String state = nodes.skep(
                            node, "", "info", "--format", "{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}")
                    .strip();
            return switch (state) {
                case "active true" -> "manager";
                case "active false" -> "worker";
                default -> state.replaceFirst(" .*", "");
            };
        } catch (IOException _) {
            return "unknown";
        }
    }

    private String sshConfig() {
        return directory.resolve("ssh_config").toString();
    }
}
