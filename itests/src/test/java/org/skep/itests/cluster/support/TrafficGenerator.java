package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.skep.itests.Distribution;

/** Opens many short connections to tasks that run {@link #SERVER_TASK}, from {@link #start} until {@link #stop}. */
public final class TrafficGenerator {

    private static final String SCRIPTS = Distribution.sources()
            .resolve("itests/src/test/resources/org/skep/itests/cluster/tasks")
            .toString();

    /** Mount flags that give a busybox container the machine's programs and the test scripts. */
    private static final String TOOL_MOUNTS =
            List.of("/usr:/usr", "/lib:/lib", "/lib64:/lib64", SCRIPTS + ":" + SCRIPTS).stream()
                    .map(mount -> mount.split(":"))
                    .map(mount -> " --mount type=bind,source=" + mount[0] + ",target=" + mount[1] + ",readonly")
                    .collect(Collectors.joining());

    /**
     * The end of a {@code service create} command for server tasks. Each responds with its name and the client's
     * address.
     */
    public static final String SERVER_TASK =
            " --env NAME={{.Task.Name}}" + TOOL_MOUNTS + " busybox perl " + SCRIPTS + "/server";

    /** Like {@link #SERVER_TASK}, for the process runtime, which rejects read-only mounts. */
    public static final String PROCESS_SERVER_TASK = SERVER_TASK.replace(",readonly", "");

    /** Routes traffic to a task only when it listens. A container that has just started may refuse connections. */
    public static final String HEALTH_CHECK =
            " --health-cmd 'test -e ready' --health-interval 500ms --health-retries 20";

    /** The end of a {@code service create} command for idle tasks in which clients run. */
    public static final String CLIENT_TASK = TOOL_MOUNTS + " --stop-signal KILL busybox sleep 100000";

    private final Process process;

    private TrafficGenerator(Process process) {
        this.process = process;
    }

    /**
     * @param wrapper wraps a command so that it runs where the connections should originate
     * @param rate connections per second
     * @param protocol {@code tcp} or {@code udp}
     * @param targets addresses with ports, used in round-robin order
     */
    public static TrafficGenerator start(
            UnaryOperator<List<String>> wrapper, int rate, String protocol, List<String> targets) {
        List<String> command = new ArrayList<>(List.of("perl", SCRIPTS + "/client", String.valueOf(rate), protocol));
        command.addAll(targets);
        try {
            return new TrafficGenerator(new ProcessBuilder(wrapper.apply(command))
                    .redirectErrorStream(true)
                    .start());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until this many tasks respond and no connection fails. */
    public static TrafficStats awaitResponses(
            UnaryOperator<List<String>> wrapper, String protocol, List<String> targets, int tasks) {
        AtomicInteger attempts = new AtomicInteger();
        return SwarmFixture.awaitValue(tasks + " tasks respond at " + targets, () -> {
                    // Each attempt runs longer, because the client starts slowly on a busy machine.
                    Duration time = Duration.ofMillis(500 + 100L * attempts.getAndIncrement());
                    TrafficStats stats = start(wrapper, 100, protocol, targets).stopAfter(time);
                    assertThat(stats.failures()).isEmpty();
                    assertThat(stats.tasks()).hasSize(tasks);
                    return Optional.of(stats);
                })
                .orElseThrow();
    }

    public TrafficStats stopAfter(Duration time) {
        try {
            assertThat(process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS))
                    .as("the client exited normally")
                    .isFalse();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return stop();
    }

    public TrafficStats stop() {
        try {
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(output).as("responses and failures").isNotEmpty();
            return TrafficStats.of(output);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * The results of a run.
     *
     * @param responses the count of each distinct response
     * @param failures the cause of each kind of failure, with its first and last time in seconds since the start
     */
    public record TrafficStats(Map<String, Integer> responses, List<String> failures) {

        private static TrafficStats of(String text) {
            Map<String, Integer> responses = new TreeMap<>();
            List<String> failures = new ArrayList<>();
            text.lines().forEach(line -> {
                String[] parts = line.split("\t");
                if (parts.length == 4 && !parts[1].startsWith("failed")) {
                    responses.merge(parts[1], Integer.valueOf(parts[0]), Integer::sum);
                } else {
                    failures.add(line);
                }
            });
            return new TrafficStats(responses, failures);
        }

        /** Returns the number of responses per task, regardless of client address and task state. */
        public Map<String, Integer> tasks() {
            Map<String, Integer> tasks = new TreeMap<>();
            responses.forEach((answer, count) -> tasks.merge(answer.split(" ")[0], count, Integer::sum));
            return tasks;
        }

        /** Returns the client addresses that the tasks saw. */
        public Set<String> clientAddresses() {
            return responses.keySet().stream()
                    .map(answer -> answer.replaceAll(".* ", ""))
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        public int total() {
            return responses.values().stream().mapToInt(Integer::intValue).sum();
        }
    }
}
