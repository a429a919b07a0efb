package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.pollinterval.PollInterval;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.VirtualHost;

/** A swarm on virtual hosts that tests control with shell commands. */
public final class SwarmFixture {

    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Grows during a long wait, because each poll starts programs and takes CPU time from the daemons. */
    public static final PollInterval POLL_INTERVAL =
            (count, previous) -> Duration.ofMillis(Math.min(100L * count, 700));

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<VirtualHost> managers = new ArrayList<>();
    private final List<VirtualHost> workers = new ArrayList<>();

    private SwarmFixture(VirtualHost first) {
        managers.add(first);
    }

    /** Starts any stopped daemons and joins the hosts into one swarm. */
    public static SwarmFixture of(List<VirtualHost> managers, List<VirtualHost> workers) {
        List<VirtualHost> all = new ArrayList<>(managers);
        all.addAll(workers);
        all.stream()
                .filter(host -> !host.skepd().isRunning())
                .forEach(host -> host.skepd().launch());
        managers.get(0).skepd().awaitReady();
        managers.get(0).skep("swarm init").expectSuccess();
        all.forEach(host -> host.skepd().awaitReady());
        SwarmFixture swarm = new SwarmFixture(managers.get(0));
        managers.subList(1, managers.size()).forEach(swarm::joinManager);
        workers.forEach(swarm::joinWorker);
        swarm.awaitHealthy();
        return swarm;
    }

    /** Makes every running daemon leave the swarm, and stops it. */
    public void leaveAndStop() {
        for (VirtualHost host : all()) {
            if (host.isOn() && host.skepd().isRunning()) {
                host.skep("swarm leave --force");
                host.skepd().stop();
            }
        }
    }

    /** Asserts that no host has firewall rules or interfaces of Skep, as after {@link #leaveAndStop}. */
    public void assertNoNetworkLeftovers() {
        for (VirtualHost host : all()) {
            assertThat(host.run("sh", "-ec", "nft list tables; ip -br link; iptables-save")
                            .expectSuccess())
                    .as("network leftovers on " + host)
                    .doesNotContainIgnoringCase("skep")
                    .doesNotContainPattern("\\bs[bv]\\d+");
        }
    }

    /** Removes all services, and waits until their containers and the tests' networks are removed. */
    public void removeAllServices() {
        List<String> services = skep("service ls -q").lines().toList();
        if (!services.isEmpty()) {
            skep("service rm " + String.join(" ", services));
        }
        eventually(
                "no container is left",
                () -> all().stream()
                        .filter(VirtualHost::isOn)
                        .allMatch(host -> host.engine()
                                .docker("ps", "-aq")
                                .expectSuccess()
                                .isEmpty()));
        eventually("no network is left", () -> {
            skep("network prune --force");
            return skep("network ls --filter driver=overlay --format {{.Name}}")
                    .lines()
                    .allMatch(name -> name.endsWith("ingress"));
        });
    }

    private List<VirtualHost> all() {
        List<VirtualHost> all = new ArrayList<>(workers);
        all.addAll(managers);
        return all;
    }

    public VirtualHost host(String name) {
        return all().stream()
                .filter(host -> host.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    public List<VirtualHost> managers() {
        return List.copyOf(managers);
    }

    public List<VirtualHost> workers() {
        return List.copyOf(workers);
    }

    public void joinManager(VirtualHost host) {
        join(host, "manager");
        managers.add(host);
    }

    public void joinWorker(VirtualHost host) {
        join(host, "worker");
        workers.add(host);
    }

    /** Joins a host. On a busy machine the join may continue in the background. */
    public void join(VirtualHost host, String role) {
        join(host, anyManager(), role);
    }

    /** Joins a host with a token from the given manager. */
    public static void join(VirtualHost host, VirtualHost manager, String role) {
        String token =
                manager.skep("swarm join-token -q " + role).expectSuccess().strip();
        Result joined = host.skep("swarm join --token %s %s:2377".formatted(token, manager.address()));
        if (!joined.err().contains("in the background")) {
            joined.expectSuccess();
        }
    }

    public String token(String role) {
        return skep("swarm join-token -q " + role).strip();
    }

    /** Returns a manager whose daemon is running. */
    public VirtualHost anyManager() {
        return managers.stream()
                .filter(host -> host.isOn() && host.skepd().isRunning())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no manager is left"));
    }

    /** Runs a command on a manager. The command must succeed. */
    public String skep(String command) {
        return anyManager().skep(command).expectSuccess();
    }

    /** The command copies and unpacks the whole archive, which can outlast the usual timeout while other tests run. */
    public void startUpgrade(Path archive) {
        anyManager()
                .skepd()
                .shell()
                .run("swarm upgrade " + archive, "", Duration.ofMinutes(5))
                .expectSuccess();
    }

    /** Runs a list command and returns its rows, with the given template fields as columns. */
    public static List<List<String>> table(VirtualHost host, String command, String... columns) {
        String format = List.of(columns).stream().map(c -> "{{." + c + "}}").collect(Collectors.joining("\\t"));
        return host.skep(command + " --format '" + format + "'")
                .expectSuccess()
                .lines()
                .map(line -> List.of(line.split("\t", -1)))
                .toList();
    }

    private static Optional<String> nodeColumn(VirtualHost via, VirtualHost node, String column) {
        return table(via, "node ls", "Hostname", column).stream()
                .filter(row -> row.get(0).equals(node.name()))
                .map(row -> row.get(1))
                .findFirst();
    }

    /**
     * Returns a node's status in {@code node ls} on {@code via}, such as {@code Ready}, or an empty string if the node
     * is not listed.
     */
    public static String status(VirtualHost via, VirtualHost node) {
        return nodeColumn(via, node, "Status").orElse("");
    }

    /** {@code Leader}, {@code Reachable}, {@code Unreachable}, or empty for a worker. */
    public static String managerStatus(VirtualHost via, VirtualHost node) {
        return nodeColumn(via, node, "ManagerStatus").orElse("");
    }

    /**
     * Returns the leader's hostname according to one manager, or empty if that manager reports no leader or does not
     * respond.
     */
    public static Optional<String> leader(VirtualHost via) {
        Result result = via.skep("node ls --format '{{.Hostname}}\\t{{.ManagerStatus}}'");
        return result.status() == 0
                ? result.lines().stream()
                        .filter(line -> line.endsWith("\tLeader"))
                        .map(line -> line.split("\t")[0])
                        .findFirst()
                : Optional.empty();
    }

    /** Waits until one of the given managers reports a leader, and returns the leader. */
    public VirtualHost leader(Collection<VirtualHost> via) {
        String name = awaitValue(
                        "a leader",
                        () -> via.stream()
                                .filter(host -> host.isOn() && host.skepd().isRunning())
                                .flatMap(host -> leader(host).stream())
                                .findFirst()
                                .or(() -> {
                                    throw new AssertionError(lastResults(via));
                                }))
                .orElseThrow();
        return managers.stream()
                .filter(host -> host.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static String lastResults(Collection<VirtualHost> via) {
        return via.stream()
                .map(host -> host + ": " + host.skepd().shell().lastResult())
                .collect(Collectors.joining("\n"));
    }

    public VirtualHost leader() {
        return leader(managers);
    }

    public List<VirtualHost> followers() {
        VirtualHost leader = leader();
        return managers.stream().filter(host -> host != leader).toList();
    }

    /** Waits until every node is ready and every manager is reachable. */
    public void awaitHealthy() {
        List<VirtualHost> all = new ArrayList<>(managers);
        all.addAll(workers);
        eventually("all nodes are ready", () -> {
            List<List<String>> nodes = table(anyManager(), "node ls", "Hostname", "Status", "ManagerStatus");
            assertThat(nodes).hasSameSizeAs(all).allMatch(row -> row.get(1).equals("Ready"));
            assertThat(nodes.stream()
                            .filter(row -> Set.of("Leader", "Reachable").contains(row.get(2)))
                            .map(row -> row.get(0)))
                    .as("reachable managers in " + nodes)
                    .containsExactlyInAnyOrderElementsOf(
                            managers.stream().map(VirtualHost::name).toList());
            return true;
        });
    }

    /** Returns {@code ID@host} for each running task whose desired state is running. */
    public static Set<String> runningTasks(VirtualHost via, String service) {
        return table(
                        via,
                        "service ps --no-trunc --filter desired-state=running " + service,
                        "ID",
                        "Node",
                        "CurrentState")
                .stream()
                .filter(row -> row.get(2).startsWith("Running"))
                .map(row -> row.get(0) + "@" + row.get(1))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    public Set<String> runningTasks(String service) {
        return runningTasks(anyManager(), service);
    }

    /** Waits until exactly this many tasks of a service are running, none of them on an excluded host. */
    public Set<String> awaitRunning(String service, int replicas, VirtualHost... excluded) {
        Set<String> excludedSuffixes =
                List.of(excluded).stream().map(h -> "@" + h.name()).collect(Collectors.toSet());
        return awaitValue(
                        replicas + " tasks of " + service + " run",
                        () -> Optional.of(runningTasks(service))
                                .filter(tasks -> tasks.size() == replicas)
                                .filter(tasks -> tasks.stream()
                                        .noneMatch(task ->
                                                excludedSuffixes.stream().anyMatch(task::endsWith))))
                .orElseThrow();
    }

    /** Counts the running containers of a service on all hosts that are on. */
    public int countContainers(String service) {
        return all().parallelStream()
                .filter(VirtualHost::isOn)
                .mapToInt(host -> (int) host.engine()
                        .docker("ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + service)
                        .expectSuccess()
                        .lines()
                        .count())
                .sum();
    }

    /** Counts the processes on a host whose command line starts with the text. */
    public static int countProcesses(VirtualHost host, String text) {
        return (int) host.run("ps", "-eo", "args").lines().stream()
                .filter(line -> line.startsWith(text))
                .count();
    }

    /** Returns the output of {@code swarm status} on one manager. */
    public static JsonNode swarmStatus(VirtualHost via) {
        try {
            return JSON.readTree(via.skep("swarm status --format json").expectSuccess());
        } catch (JsonProcessingException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until the managers have the same state index and digest. */
    public static void awaitSameState(Collection<VirtualHost> managers) {
        eventually("all managers have the same state", () -> {
            Set<String> digests = new LinkedHashSet<>();
            for (VirtualHost manager : managers) {
                JsonNode state = swarmStatus(manager);
                digests.add(state.required("StateIndex").asLong() + " "
                        + state.required("StateDigest").asText());
            }
            assertThat(digests).hasSize(1);
            return true;
        });
    }

    /** Asserts that all managers have the same state, and that it contains each acknowledged config exactly once. */
    public void assertNoWritesLost(Map<String, String> acknowledged) {
        awaitSameState(managers);
        for (VirtualHost manager : managers) {
            List<List<String>> rows = table(manager, "config ls", "Name", "ID");
            assertThat(rows.stream().map(row -> row.get(0)))
                    .as("configs at " + manager)
                    .doesNotHaveDuplicates();
            assertThat(rows.stream().collect(Collectors.toMap(row -> row.get(0), row -> row.get(1))))
                    .as("configs at " + manager)
                    .containsAllEntriesOf(acknowledged);
        }
    }

    /** Waits for a condition. An exception from the condition counts as false. */
    public static void eventually(String description, Supplier<Boolean> condition) {
        awaitValue(description, () -> condition.get() ? Optional.of(true) : Optional.empty());
    }

    public static <T> Optional<T> awaitValue(String description, Supplier<Optional<T>> value) {
        return awaitValue(description, TIMEOUT, value);
    }

    public static <T> Optional<T> awaitValue(String description, Duration timeout, Supplier<Optional<T>> value) {
        AtomicReference<String> reason = new AtomicReference<>("");
        try {
            return await(description)
                    .atMost(timeout)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL_INTERVAL)
                    .until(() -> attempt(value, reason), Optional::isPresent);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "timed out after %d s waiting for: %s%n%s"
                            .formatted(timeout.toSeconds(), description, reason.get()),
                    e);
        }
    }

    /** Makes one attempt, and saves the reason for a failure so that the timeout message can include it. */
    private static <T> Optional<T> attempt(Supplier<Optional<T>> value, AtomicReference<String> reason) {
        try {
            reason.set("");
            return value.get();
        } catch (AssertionError | RuntimeException e) {
            reason.set(e.getMessage());
            return Optional.empty();
        }
    }

    public void createSecret(String name, String value) {
        anyManager()
                .skepd()
                .shell()
                .run("secret create " + name + " -", value, TIMEOUT)
                .expectSuccess();
    }
}
