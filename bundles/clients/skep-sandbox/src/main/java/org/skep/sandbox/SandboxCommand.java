package org.skep.sandbox;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Semaphore;

/** The command line of {@code skep-sandbox}. */
public final class SandboxCommand {

    private static final Timeout QUERY_TIMEOUT = new Timeout(20);
    private static final String USAGE = """
            Usage: skep-sandbox COMMAND

            Runs a swarm on this machine, without root. Ports are published only on loopback.

            Commands:
              start [OPTIONS]       Start a swarm with node1 as its manager, and workers
              ls                    List the nodes and their addresses
              ports                 List the published ports on localhost
              ssh [NODE [COMMAND]]  Open a node's prompt, or run a command, as an admin
                                    (default: the first manager that runs)
              env [--docker] [NODE] Print the line that connects "skep", and optionally
                                    "docker", to a node: eval "$(skep-sandbox env node2)"
              load IMAGE...         Copy images from your engine to all container nodes
              kill NODE...          Kill nodes and their tasks, as a power failure does
              restart NODE...       Kill nodes if they run, and start them again
              rm                    Kill all nodes, and delete the sandbox
              rm --id ID            Delete container nodes whose directory is lost

            Options of start:
              --nodes N             Number of nodes (default: 3)
              --containers          Run each node as a privileged container with its own
                                    engine. By default, tasks are unisolated processes.
              --image IMAGE         Image of the container nodes (default: built once)
              --share DIRECTORY     Mount this directory in the container nodes, for the
                                    bind mounts of tasks; repeatable
              --runtime docker      Run only one node, whose tasks use your own engine

            SKEP_SANDBOX_DIR selects the directory (default: skep-sandbox-UID in TMPDIR).
            DOCKER_HOST or the current Docker context selects the engine.
            """;

    private SandboxCommand() {}

    public static void main(String[] arguments) {
        // Some locales have other digits, which would reach the nodes' settings.
        Locale.setDefault(Locale.ROOT);
        // After a signal, the JVM waits for the command, so that a start can remove its nodes.
        Thread command = Thread.currentThread();
        Semaphore finished = new Semaphore(0);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            command.interrupt();
            finished.acquireUninterruptibly();
        }));
        int status = 1;
        try {
            status = run(List.of(arguments));
        } catch (IOException e) {
            System.err.println("skep-sandbox: " + SandboxException.describe(e));
            status = e instanceof SandboxException failure ? failure.status() : 1;
        } catch (InterruptedException _) {
            System.err.println("skep-sandbox: the " + arguments[0] + " command was interrupted");
        } finally {
            finished.release();
        }
        System.exit(status);
    }

    private static int run(List<String> words) throws IOException, InterruptedException {
        if (words.equals(List.of("help")) || words.stream().limit(2).anyMatch(word -> word.matches("-h|--help"))) {
            System.out.print(USAGE);
            return 0;
        }
        if (words.isEmpty()) {
            System.err.print(USAGE);
            return 2;
        }
        String command = words.getFirst();
        List<String> rest = words.subList(1, words.size());
        Timeout timeout = Context.configuredTimeout();
        switch (command) {
            case "start" -> {
                StartOptions options = StartOptions.parse(rest);
                new SandboxLifecycle(Context.ofThisProcess(timeout)).start(options);
            }
            case "rm" -> {
                Arguments arguments = Arguments.parse(rest, Set.of(), Set.of("id"));
                Arguments.requireNone(arguments.operands());
                SandboxLifecycle lifecycle = new SandboxLifecycle(Context.ofThisProcess(timeout));
                if (arguments.has("id")) {
                    lifecycle.removeById(arguments.last("id").orElseThrow());
                } else {
                    lifecycle.remove();
                }
            }
            case "ls" -> {
                Arguments.requireNone(rest);
                open(QUERY_TIMEOUT).list();
            }
            case "ports" -> {
                Arguments.requireNone(rest);
                open(QUERY_TIMEOUT).listPorts();
            }
            case "ssh" -> {
                return open(QUERY_TIMEOUT)
                        .ssh(rest.stream().findFirst(), rest.stream().skip(1).toList());
            }
            case "env" -> {
                Arguments arguments = Arguments.parse(rest, Set.of("docker"), Set.of());
                Arguments.requireNone(arguments.operands().stream().skip(1).toList());
                open(QUERY_TIMEOUT).printVariables(arguments.operands().stream().findFirst(), arguments.has("docker"));
            }
            case "load" -> {
                List<String> images = Arguments.parse(rest, Set.of(), Set.of()).operands();
                if (images.isEmpty()) {
                    throw SandboxException.usage("load requires the name of an image");
                }
                open(timeout).load(images);
            }
            case "kill", "restart" -> changePower(command, rest, Context.ofThisProcess(timeout));
            default -> throw SandboxException.usage("unknown command '" + command + "'");
        }
        return 0;
    }

    private static void changePower(String command, List<String> nodes, Context context)
            throws IOException, InterruptedException {
        if (nodes.isEmpty()) {
            throw SandboxException.usage(command + " requires the name of a node, such as node1");
        }
        if (!context.directory().hasSandbox()) {
            throw context.directory().noSandbox();
        }
        try (FileChannel _ = context.directory().lock()) {
            if (command.equals("kill")) {
                new Sandbox(context).kill(nodes);
            } else {
                new Sandbox(context).restart(nodes);
            }
        }
    }

    private static Sandbox open(Timeout timeout) throws IOException {
        return new Sandbox(Context.ofThisProcess(timeout));
    }
}
