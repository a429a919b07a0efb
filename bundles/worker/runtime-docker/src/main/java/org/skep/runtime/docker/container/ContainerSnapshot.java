package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.runtime.ProcessTree;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.TaskDescription;
import org.skep.runtime.docker.client.EngineErrors;

/** The result of inspecting a container. */
record ContainerSnapshot(JsonNode inspected) {

    private static final int SIGKILL_EXIT_CODE = 137;
    private static final Duration DEFAULT_HEALTH_TIMEOUT = Duration.ofSeconds(30);

    /** The host IPs that mean all addresses. */
    private static final Set<String> WILDCARD_ADDRESSES = Set.of("", "0.0.0.0", "::");

    String id() {
        return inspected.path("Id").asText();
    }

    String name() {
        return inspected.path("Name").asText().replaceFirst("^/", "");
    }

    /** Whether the container was created for the task, or is reused by it. */
    boolean belongsTo(TaskDescription task) {
        return (task.id().equals(originalTaskId())
                        || id().equals(task.container().resumes()))
                && isOnNode(task.nodeId());
    }

    boolean isOnNode(String nodeId) {
        return nodeId.equals(label(OwnerLabels.NODE));
    }

    /** The ID of the task that the container was created for. The engine's events always carry this ID. */
    String originalTaskId() {
        return label(OwnerLabels.TASK);
    }

    private String label(String name) {
        return inspected.at("/Config/Labels").path(name).asText();
    }

    /** The container's networks, without the predefined ones. */
    List<String> networks() {
        return inspected.at("/NetworkSettings/Networks").properties().stream()
                .map(Map.Entry::getKey)
                .filter(network -> !PredefinedNetworks.NAMES.contains(network))
                .toList();
    }

    /** Empty for the default signal. */
    String stopSignal() {
        return inspected.at("/Config/StopSignal").asText("");
    }

    /** The grace period of a stop; empty if the period is unlimited or the container is missing. */
    Optional<Duration> stopTimeout() {
        return Optional.of(
                        Duration.ofSeconds(inspected.at("/Config/StopTimeout").asLong(10)))
                .filter(timeout -> !timeout.isNegative() && inspected.has("Id"));
    }

    /** The SELinux label that the container's files need; empty if SELinux does not confine the container. */
    Optional<String> requiredFileLabel() {
        return inspected.path("ProcessLabel").asText("").isEmpty()
                ? Optional.empty()
                : Optional.of(inspected.path("MountLabel").asText());
    }

    boolean hasMounted(String source) {
        return inspected.path("Mounts").findValuesAsText("Source").contains(source);
    }

    /** Whether the container was created but never started. Such a container may be only partly configured. */
    boolean neverRan() {
        return "created".equals(state().path("Status").asText(""));
    }

    boolean hasEnded() {
        String status = state().path("Status").asText("");
        return "exited".equals(status) || "dead".equals(status) || "removing".equals(status);
    }

    /** The host PID of the main process, or 0 if there is none. */
    long pid() {
        return hasEnded() ? 0 : state().path("Pid").asLong();
    }

    int exitCode() {
        return state().path("ExitCode").asInt();
    }

    /** The time of the last start, or {@link Instant#MIN} if the engine does not report it. */
    Instant startedAt() {
        String time = state().path("StartedAt").asText("");
        return time.isEmpty() ? Instant.MIN : Instant.parse(time);
    }

    /** The time of the exit, or the current time if the engine does not report it. */
    Instant endedAt() {
        String time = state().path("FinishedAt").asText("");
        return time.isEmpty() ? Instant.now() : Instant.parse(time);
    }

    /** Whether the container exited with SIGKILL, as it does in an OOM kill. */
    boolean wasKilled() {
        return hasEnded() && exitCode() == SIGKILL_EXIT_CODE;
    }

    /** The cause of the exit beyond its exit code, or empty. */
    String failureReason(long memoryLimit) {
        // A task may survive the OOM kill of a child process.
        if (state().path("OOMKilled").asBoolean() && exitCode() != 0) {
            return memoryLimit == 0 ? "out of memory" : "out of memory: its limit is " + memoryLimit + " bytes";
        }
        return EngineErrors.toLine(state().path("Error").asText(""));
    }

    /** The engine's health status, or empty for a container without a health check. */
    String health() {
        return state().at("/Health/Status").asText("");
    }

    /** Includes the health check of the image. */
    Optional<Duration> healthMargin() {
        List<Duration> lastChecks = new ArrayList<>();
        state().at("/Health/Log")
                .forEach(check -> lastChecks.add(Duration.between(
                        OffsetDateTime.parse(check.path("Start").asText()),
                        OffsetDateTime.parse(check.path("End").asText()))));
        long nanos = inspected.at("/Config/Healthcheck/Timeout").asLong();
        return Optional.of(ProcessTree.healthMargin(
                        nanos == 0 ? DEFAULT_HEALTH_TIMEOUT : Duration.ofNanos(nanos), lastChecks))
                .filter(any -> !health().isEmpty());
    }

    String lastHealthCheckOutput() {
        JsonNode checks = state().at("/Health/Log");
        if (checks.isEmpty()) {
            return "no check succeeded";
        }
        JsonNode last = checks.get(checks.size() - 1);
        String output = EngineErrors.toLine(last.path("Output").asText(""));
        return output.isEmpty()
                ? "its check ended with " + last.path("ExitCode").asInt()
                : output;
    }

    /** The published ports of a running container. */
    List<PublishedPort> ports() {
        if (hasEnded()) {
            return List.of();
        }
        return inspected.at("/NetworkSettings/Ports").properties().stream()
                .flatMap(port -> published(port.getKey(), port.getValue()).stream())
                .sorted(Comparator.comparingInt(PublishedPort::target)
                        .thenComparing(PublishedPort::protocol)
                        .thenComparing(PublishedPort::address)
                        .thenComparingInt(PublishedPort::published))
                .toList();
    }

    /** Omits the IPv6 wildcard bindings that the engine adds to IPv4 wildcard bindings. */
    private static List<PublishedPort> published(String port, JsonNode bindings) {
        String[] numberAndProtocol = port.toUpperCase(Locale.ROOT).split("/", 2);
        boolean hasIpv4Wildcard = bindings.findValuesAsText("HostIp").contains("0.0.0.0");
        List<PublishedPort> ports = new ArrayList<>();
        for (JsonNode binding : bindings) {
            String ip = binding.path("HostIp").asText("");
            if (!hasIpv4Wildcard || !ip.equals("::")) {
                ports.add(new PublishedPort(
                        PublishedPort.Protocol.valueOf(numberAndProtocol[1]),
                        Integer.parseInt(numberAndProtocol[0]),
                        binding.path("HostPort").asInt(),
                        WILDCARD_ADDRESSES.contains(ip) ? "" : ip));
            }
        }
        return ports;
    }

    private JsonNode state() {
        return inspected.path("State");
    }
}
