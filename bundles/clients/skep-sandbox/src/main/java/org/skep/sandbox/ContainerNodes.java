package org.skep.sandbox;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Runs each node as a container with its own engine. Uses only the API of the user's engine. */
final class ContainerNodes implements Nodes {

    static final int SSH_PORT = 8022;
    static final String STATE_DIRECTORY = "/var/lib/skep";

    /** The engine gives the lower addresses to the containers that forward ports. */
    private static final int ADDRESS_OFFSET = 100;

    private static final String STOPPED = "The node has stopped.";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Context context;
    private final Settings settings;
    private final Engine engine;
    private final EngineObjects objects;
    private final ContainerPorts ports;

    ContainerNodes(Context context, Settings settings) {
        this.context = context;
        this.settings = settings;
        this.engine = new Engine(settings.engine().orElseThrow(), context.timeout());
        this.objects = new EngineObjects(engine, context, settings.id());
        this.ports = new ContainerPorts(objects, settings);
    }

    ContainerPorts ports() {
        return ports;
    }

    static String forwarderAddresses(Settings settings) throws IOException {
        return networkAddress(settings, 2) + "-" + networkAddress(settings, ADDRESS_OFFSET);
    }

    static String address(Settings settings, String node) throws IOException {
        return networkAddress(settings, ADDRESS_OFFSET + Settings.numberOf(node));
    }

    private static String networkAddress(Settings settings, int offset) throws IOException {
        if (settings.network().isEmpty()) {
            throw new SandboxException("the start of the sandbox did not finish: run 'skep-sandbox rm'");
        }
        ByteBuffer address =
                ByteBuffer.wrap(Inet4Address.ofLiteral(settings.network()).getAddress());
        return InetAddress.getByAddress(
                        address.putInt(0, address.getInt(0) + offset).array())
                .getHostAddress();
    }

    @Override
    public String address(String node) throws IOException {
        return address(settings, node);
    }

    @Override
    public String managerAddress(String node) throws IOException {
        return address(node) + ":2377";
    }

    @Override
    public List<String> running() throws IOException, InterruptedException {
        List<String> names = objects.runningContainers();
        return settings.nodes().stream()
                .filter(node -> names.contains(objects.name(node)))
                .toList();
    }

    @Override
    public void powerOn(List<String> nodes) throws IOException, InterruptedException {
        Map<String, Integer> earlierOutput = new HashMap<>();
        for (String node : nodes) {
            String container = objects.name(node);
            earlierOutput.put(node, engine.logs(container).length());
            engine.call("start " + node, docker -> {
                docker.copyArchiveToContainerCmd(container)
                        .withRemotePath("/sandbox")
                        .withTarInputStream(Archives.ofFile(context.directory().resolve(node + ".conf"), "skep.conf"))
                        .exec();
                return docker.startContainerCmd(container).exec();
            });
        }
        for (String node : nodes) {
            context.timeout().await(node + " has started (see 'docker logs " + objects.name(node) + "')", () -> {
                String all = engine.logs(objects.name(node));
                String output = all.substring(Math.min(earlierOutput.get(node), all.length()));
                if (output.contains(STOPPED)) {
                    throw new SandboxException(node + " cannot start: "
                            + output.substring(0, output.indexOf(STOPPED)).strip());
                }
                return READY.matcher(output).find();
            });
        }
    }

    @Override
    public void powerOff(List<String> nodes) throws IOException, InterruptedException {
        for (String node : running()) {
            if (nodes.contains(node)) {
                engine.call(
                        "kill " + node,
                        docker -> docker.killContainerCmd(objects.name(node)).exec());
            }
        }
        context.timeout()
                .await("the nodes have stopped", () -> running().stream().noneMatch(nodes::contains));
    }

    @Override
    public String skep(String node, String input, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "printf %s \"$INPUT\" | (unset INPUT; exec \"$0\" \"$@\")",
                EngineObjects.INSTALLATION + "/bin/skep",
                "--state-dir",
                STATE_DIRECTORY));
        command.addAll(List.of(arguments));
        return engine.exec(
                "run 'skep " + String.join(" ", arguments) + "' on " + node,
                objects.name(node),
                List.of("INPUT=" + input),
                command);
    }

    @Override
    public String hostKey(String node) throws IOException, InterruptedException {
        return exec("read the host key of " + node, node, "cat", STATE_DIRECTORY + "/ssh/host_key.pub");
    }

    /** Does nothing while no node runs, because nothing then uses the files. */
    @Override
    public void writeExchangeFile(String name, String text) throws IOException, InterruptedException {
        List<String> running = running();
        if (!running.isEmpty()) {
            String file = EngineObjects.EXCHANGE + "/" + name;
            String script = "printf %s \"$1\" >\"$0.new\" && mv \"$0.new\" \"$0\"";
            exec("write " + file, running.getFirst(), "sh", "-c", script, file, text);
        }
    }

    @Override
    public String awaitRequestedPorts(String known, Duration time) throws IOException, InterruptedException {
        List<String> running = running();
        if (running.isEmpty()) {
            Thread.sleep(Duration.ofSeconds(1));
            return known;
        }
        String script = """
                for _ in $(seq "$2"); do
                    [ "$(cat "$0" 2>/dev/null)" = "$1" ] || break
                    sleep 0.2
                done
                [ ! -e "$0" ] || cat "$0"
                """;
        return exec(
                "read the requested ports",
                running.getFirst(),
                "sh",
                "-c",
                script,
                EngineObjects.EXCHANGE + "/requested-ports",
                known.stripTrailing(),
                Long.toString(time.dividedBy(POLL_INTERVAL)));
    }

    @Override
    public Closeable open(Port port) throws IOException, InterruptedException {
        return ports.open(port);
    }

    @Override
    public List<Port> findLost(Set<Port> opened) throws IOException, InterruptedException {
        List<String> names = objects.runningContainers();
        return opened.stream()
                .filter(port -> !names.contains(ports.forwarder(port)))
                .toList();
    }

    /** Copies images from the user's engine. The archive passes through this machine, and is saved only once. */
    void load(List<String> images) throws IOException, InterruptedException {
        for (String image : images) {
            if (new NodeImage(engine, context).find(image).isEmpty()) {
                throw new SandboxException(
                        "cannot load the images; pull or build them first: there is no image " + image);
            }
        }
        String name = UUID.randomUUID() + ".tar";
        Path saved = context.directory().resolve(name);
        String target = EngineObjects.EXCHANGE + "/" + name;
        String first = settings.nodes().getFirst();
        try {
            engine.save(images, saved);
            engine.call("copy the images", Timeout.NONE, docker -> {
                try (InputStream stream = Archives.ofFile(saved, name)) {
                    return docker.copyArchiveToContainerCmd(objects.name(first))
                            .withRemotePath(EngineObjects.EXCHANGE)
                            .withTarInputStream(stream)
                            .exec();
                }
            });
            Engine withoutTimeout = new Engine(engine.endpoint(), Timeout.NONE);
            for (String node : settings.nodes()) {
                String what = String.join(" ", images) + " on " + node;
                List<String> command = List.of("docker", "load", "--input", target);
                // The client reports success for an empty archive too.
                if (!withoutTimeout
                        .exec("load " + what, objects.name(node), List.of(), command)
                        .contains("Loaded image")) {
                    throw new SandboxException("cannot load " + what + ": check them with 'docker save'");
                }
                System.out.println("Loaded " + what + ".");
            }
        } finally {
            Files.deleteIfExists(saved);
            exec("delete " + target, first, "rm", "-f", target);
        }
    }

    private String exec(String operation, String node, String... command) throws IOException, InterruptedException {
        return engine.exec(operation, objects.name(node), List.of(), List.of(command));
    }
}
