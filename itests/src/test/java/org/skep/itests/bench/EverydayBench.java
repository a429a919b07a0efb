package org.skep.itests.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;
import org.skep.itests.peer.Skep;

/** Measures everyday commands and streams on one manager and two workers, and checks the size of each stream. */
public final class EverydayBench extends MultiHostBench {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int LINE_BYTES = 90;
    private static final String COUNT = "\"$@\" | wc -c";

    private final Random random = new Random(Long.getLong("skep.seed", 1));
    private final VirtualHost manager;
    private int names;

    private EverydayBench(OrchestratorDriver orchestrator, VirtualHosts hosts, boolean quick) {
        super(orchestrator, hosts, quick);
        manager = hosts.get(1);
    }

    private enum Client {
        SKEP("skep", (host, line) -> host.skepd().shell().skepCommand(line)),
        SSH("SSH", (host, line) -> host.skepd().shell().sshCommand(line)),
        DOCKER("docker", (host, line) -> words("docker -H unix://" + host.state() + "/docker.sock " + line)),
        ENGINE("the engine", (_, line) -> words("docker " + line));

        private final String label;

        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        private final BiFunction<VirtualHost, String, List<String>> command;

        Client(String label, BiFunction<VirtualHost, String, List<String>> command) {
            this.label = label;
            this.command = command;
        }

        private static List<String> words(String line) {
            return List.of(line.split(" "));
        }

        boolean isShell() {
            return this == SKEP || this == SSH;
        }
    }

    public static void main(String[] arguments) {
        run(EverydayBench::new, 3, arguments);
    }

    @Override
    void measure() {
        orchestrator.join(hosts.get(2), manager, false);
        orchestrator.join(hosts.get(3), manager, false);
        await(() -> hosts.all().stream().allMatch(host -> orchestrator.isReady(manager, host)));
        for (int factor : List.of(1, 10)) {
            step("logs", () -> measureLogs(vary(40_000 * factor)));
            step("followed logs", () -> measureFollowedLogs(3 * factor, vary(2_000)));
            step("exec and cp", () -> measureTaskStreams(vary(30 * factor)));
        }
        step("the commands", this::measureCommands);
    }

    private int vary(int size) {
        return size + random.nextInt(size / 10 + 1);
    }

    private void measureLogs(int lines) {
        VirtualHost worker = hosts.get(2);
        String service = startLogging(1, lines, "node.hostname==" + worker.name());
        long bytes = (long) lines * LINE_BYTES;
        compare(
                "service logs, %d lines".formatted(lines),
                client -> time(manager, client, COUNT, "service logs --raw " + service, bytes));
        String container = container(worker);
        recordMedian(
                "docker logs on the task's node, %d lines".formatted(lines),
                rounds(),
                _ -> time(worker, Client.ENGINE, COUNT, "logs " + container, bytes));
        compare(
                "service logs, the last 5 of %d lines".formatted(lines),
                client -> time(manager, client, COUNT, "service logs --raw --tail 5 " + service, 5 * LINE_BYTES));
        remove(service);
    }

    private void measureFollowedLogs(int tasks, int lines) {
        String service = startLogging(tasks, lines, "node.role==worker");
        long bytes = (long) tasks * lines * LINE_BYTES;
        // Swarm mode can stall if several tasks of one node send their logs.
        String script = "exec < <(exec timeout 30 \"$@\"); head -c " + bytes + " | wc -c; kill $! || :";
        try {
            compare(
                    "service logs --follow, %d tasks with %d lines".formatted(tasks, lines),
                    client -> time(manager, client, script, "service logs --raw --follow " + service, bytes));
        } finally {
            remove(service);
        }
    }

    /** Returns the service's name when all tasks have written their lines. */
    private String startLogging(int tasks, int lines, String constraint) {
        String service = newName();
        String format = "%016x %%0%dd\\n".formatted(random.nextLong(), LINE_BYTES - 18);
        String script = "awk \"BEGIN { for (i = 1; i <= %d; i++) printf \\\"%s\\\", i }\"; exec sleep 100000"
                .formatted(lines, format);
        List<String> arguments = new ArrayList<>(List.of("service", "create", "--detach", "--name", service));
        arguments.addAll(orchestrator.serviceCreateFlags());
        arguments.addAll(List.of("--replicas", Integer.toString(tasks), "--constraint", constraint));
        arguments.addAll(List.of("--log-driver", "json-file", "--log-opt", "max-size=200m", "--stop-signal", "KILL"));
        arguments.addAll(List.of("busybox", "sh", "-c", script));
        orchestrator.run(manager, arguments).expectSuccess();
        awaitRunning(manager, service, tasks);
        await(() ->
                orchestrator.run(manager, List.of("service", "logs", "--raw", "--tail", "1", service)).lines().stream()
                                .filter(line -> line.endsWith("0" + lines))
                                .count()
                        == tasks);
        return service;
    }

    private void measureTaskStreams(int megabytes) {
        String service = newName();
        orchestrator.createService(manager, service, 1, "--constraint", "node.role==manager");
        awaitRunning(manager, service, 1);
        String container = container(manager);
        long bytes = megabytes * 1_000_000L;
        String file = manager.home() + "/random";
        manager.run("sh", "-c", "head -c " + bytes + " /dev/urandom >" + file).expectSuccess();
        compareCopy("docker cp into a task, %d MB".formatted(megabytes), "cp " + file + " " + container + ":/random");
        compareCopy("docker cp from a task, %d MB".formatted(megabytes), "cp " + container + ":/random " + file);
        compare("exec, %d MB of input".formatted(megabytes), client -> {
            String exec = client.isShell() ? "task exec -i " + service : "exec -i " + container;
            return time(manager, client, "cat " + file + " | \"$@\"", exec + " wc -c", bytes);
        });
        compare("exec, %d MB of output".formatted(megabytes), client -> {
            String exec = client.isShell() ? "task exec " + service : "exec " + container;
            return time(manager, client, COUNT, exec + " cat /random", bytes);
        });
        remove(service);
    }

    private void compareCopy(String label, String line) {
        Client client = orchestrator instanceof Skep ? Client.DOCKER : Client.ENGINE;
        recordMedian(label, rounds(), _ -> time(client, line));
    }

    private void measureCommands() {
        String flags = String.join(" ", orchestrator.serviceCreateFlags());
        compare("network create", client -> time(client, "network create --driver overlay " + newName()));
        compare("secret create", client -> time(client, "secret create " + newName() + " /etc/hosts"));
        compare("a job, until it has completed", client -> {
            String create = "service create --quiet --mode replicated-job --name " + newName() + " " + flags;
            return time(client, create.strip() + " busybox true");
        });
        String service = newName();
        Client client = orchestrator instanceof Skep ? Client.SKEP : Client.ENGINE;
        String create = "service create --quiet --replicas 3 --stop-signal KILL --name " + service + " " + flags;
        recordResult("service create, 3 replicas", "s", time(client, create.strip() + " busybox sleep 100000"));
        recordResult("service scale, up to 12", "s", time(client, "service scale " + service + "=12"));
        compare("service ls", each -> time(each, "service ls"));
        compare("service ps", each -> time(each, "service ps " + service));
        compare("service inspect", each -> time(each, "service inspect " + service));
        compare("events of the last hour", each -> time(each, "events --since 1h --until 1s"));
        recordResult("service scale, down to 3", "s", time(client, "service scale " + service + "=3"));
        recordResult("service update of a label", "s", time(client, "service update -q --label-add a=b " + service));
        recordResult("service update of 3 tasks", "s", time(client, "service update -q --env-add A=b " + service));
        recordResult("service rm", "s", time(client, "service rm " + service));
    }

    /** Swarm mode has only Docker's client, which is therefore the peer of each of Skep's clients. */
    private void compare(String label, ToDoubleFunction<Client> seconds) {
        List<Double> peer = orchestrator instanceof Skep ? List.of() : repeat(seconds, Client.ENGINE);
        for (Client client : List.of(Client.SKEP, Client.SSH, Client.DOCKER)) {
            List<Double> times = peer.isEmpty() ? repeat(seconds, client) : peer;
            recordResult(label + ": " + client.label, "ms", 1000 * median(times));
        }
    }

    private List<Double> repeat(ToDoubleFunction<Client> seconds, Client client) {
        List<Double> times = new ArrayList<>();
        while (times.size() < rounds()) {
            times.add(seconds.applyAsDouble(client));
        }
        return times;
    }

    private int rounds() {
        return quick ? 3 : 5;
    }

    private double time(Client client, String line) {
        return time(manager, client, "\"$@\" >/dev/null && echo 0", line, 0);
    }

    /** @param script runs the client as {@code "$@"}, and prints a number */
    private static double time(VirtualHost host, Client client, String script, String line, long expected) {
        List<String> command = new ArrayList<>(List.of("bash", "-o", "pipefail", "-c", script, "bash"));
        command.addAll(client.command.apply(host, line));
        long begin = System.nanoTime();
        String printed = host.run(new byte[0], TIMEOUT, command).expectSuccess().strip();
        double seconds = (System.nanoTime() - begin) / 1e9;
        if (!printed.equals(Long.toString(expected))) {
            throw new IllegalStateException(line + ": expected " + expected + " bytes, but counted " + printed);
        }
        return seconds;
    }

    private static String container(VirtualHost host) {
        return host.engine().docker("ps", "-q").expectSuccess().strip();
    }

    private void remove(String service) {
        orchestrator.removeService(manager, service);
        awaitNoContainers();
    }

    private String newName() {
        return "everyday" + ++names;
    }
}
