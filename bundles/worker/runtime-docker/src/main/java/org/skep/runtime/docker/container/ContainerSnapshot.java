package org.skep.runtime.docker.container;

import com.github.dockerjava.api.command.HealthState;
import com.github.dockerjava.api.command.HealthStateLog;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Ports;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.TaskDescription;
import org.skep.runtime.docker.client.EngineErrors;

/** The result of inspecting a container. */
record ContainerSnapshot(InspectContainerResponse inspected) {

    private static final int SIGKILL_EXIT_CODE = 137;

    /** The host IPs that mean all addresses. "null" is the string form of a missing host IP. */
    private static final Set<String> WILDCARD_ADDRESSES = Set.of("null", "", "0.0.0.0", "::");

    String id() {
        return inspected.getId();
    }

    String name() {
        return inspected.getName().replaceFirst("^/", "");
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
        Map<String, String> labels = inspected.getConfig().getLabels();
        return labels == null ? "" : labels.getOrDefault(name, "");
    }

    /** The container's networks, without the predefined ones. */
    List<String> networks() {
        return inspected.getNetworkSettings().getNetworks().keySet().stream()
                .filter(network -> !PredefinedNetworks.NAMES.contains(network))
                .toList();
    }

    boolean hasMounted(String source) {
        return inspected.getMounts() != null
                && inspected.getMounts().stream().anyMatch(mount -> source.equals(mount.getSource()));
    }

    /** Whether the container was created but never started. Such a container may be only partly configured. */
    boolean neverRan() {
        return "created".equals(state().getStatus());
    }

    boolean hasEnded() {
        String status = state().getStatus();
        return "exited".equals(status) || "dead".equals(status) || "removing".equals(status);
    }

    /** The host PID of the main process, or 0 if there is none. */
    long pid() {
        return hasEnded() ? 0 : state().getPidLong();
    }

    int exitCode() {
        return Math.toIntExact(state().getExitCodeLong());
    }

    /** The time of the last start, or {@link Instant#MIN} if the engine does not report it. */
    Instant startedAt() {
        String time = state().getStartedAt();
        return time == null || time.isEmpty() ? Instant.MIN : Instant.parse(time);
    }

    /** The time of the exit, or the current time if the engine does not report it. */
    Instant endedAt() {
        String time = state().getFinishedAt();
        return time == null || time.isEmpty() ? Instant.now() : Instant.parse(time);
    }

    /** Whether the container exited with SIGKILL, as it does in an OOM kill. */
    boolean wasKilled() {
        return hasEnded() && exitCode() == SIGKILL_EXIT_CODE;
    }

    /** The cause of the exit beyond its exit code, or empty. */
    String failureReason(long memoryLimit) {
        // A task may survive the OOM kill of a child process.
        if (Boolean.TRUE.equals(state().getOOMKilled()) && exitCode() != 0) {
            return memoryLimit == 0 ? "out of memory" : "out of memory: its limit is " + memoryLimit + " bytes";
        }
        String error = state().getError();
        return error == null ? "" : EngineErrors.toLine(error);
    }

    /** The engine's health status, or empty for a container without a health check. */
    String health() {
        HealthState health = state().getHealth();
        return health == null ? "" : Objects.requireNonNullElse(health.getStatus(), "");
    }

    String lastHealthCheckOutput() {
        List<HealthStateLog> checks = state().getHealth().getLog();
        if (checks == null || checks.isEmpty()) {
            return "no check succeeded";
        }
        HealthStateLog last = checks.get(checks.size() - 1);
        String output = last.getOutput() == null ? "" : EngineErrors.toLine(last.getOutput());
        return output.isEmpty() ? "its check ended with " + last.getExitCodeLong() : output;
    }

    /** The published ports of a running container. */
    List<PublishedPort> ports() {
        if (hasEnded()
                || inspected.getNetworkSettings() == null
                || inspected.getNetworkSettings().getPorts() == null) {
            return List.of();
        }
        return inspected.getNetworkSettings().getPorts().getBindings().entrySet().stream()
                .filter(port -> port.getValue() != null)
                .flatMap(port -> published(port.getKey(), port.getValue()).stream())
                .sorted(Comparator.comparingInt(PublishedPort::target).thenComparing(PublishedPort::protocol))
                .toList();
    }

    /** Returns one port per host address. The engine's separate IPv4 and IPv6 wildcard bindings count as one. */
    private static Collection<PublishedPort> published(ExposedPort port, Ports.Binding... bindings) {
        return Arrays.stream(bindings)
                .map(binding -> published(port, binding))
                .collect(Collectors.toMap(
                        PublishedPort::address, Function.identity(), (first, next) -> first, TreeMap::new))
                .values();
    }

    private static PublishedPort published(ExposedPort port, Ports.Binding binding) {
        PublishedPort.Protocol protocol =
                switch (port.getProtocol()) {
                    case TCP -> PublishedPort.Protocol.TCP;
                    case UDP -> PublishedPort.Protocol.UDP;
                    case SCTP -> PublishedPort.Protocol.SCTP;
                };
        String address = WILDCARD_ADDRESSES.contains(String.valueOf(binding.getHostIp())) ? "" : binding.getHostIp();
        return new PublishedPort(protocol, port.getPort(), Integer.parseInt(binding.getHostPortSpec()), address);
    }

    private ContainerState state() {
        return inspected.getState();
    }
}
