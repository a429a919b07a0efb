package org.skep.rules.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.value.PortMapping;
import org.skep.protocol.value.ValueException;
import org.skep.rules.placement.PublishedPorts.Port;

/**
 * Ranges of host ports from which each task gets one port, as with {@code 8000-8002:80} in Docker Compose. The service
 * publishes every port of the range and names the range in a label. An older manager that ignores the label gives a
 * task all ports of the range.
 */
public final class HostPortRanges {

    /** A label of the service: the ranges, such as {@code 8000-8002:80/tcp}, separated by commas. */
    public static final String LABEL = "org.skep.host-port-ranges";

    private HostPortRanges() {}

    /** Formats one range as it appears in the label. */
    public static String describe(PortConfig first, PortConfig last) {
        return first.getPublishedPort() + "-" + last.getPublishedPort() + ":" + first.getTargetPort() + "/"
                + first.getProtocol().name().toLowerCase(Locale.ROOT);
    }

    /** Whether the task's ports may differ from the ports of other tasks in the same service. */
    public static boolean appliesTo(Task task) {
        return task.getServiceAnnotations().containsLabels(LABEL);
    }

    /**
     * Selects one port of each range for a task: the port that corresponds to the task's slot, or else the next port
     * that no other task uses. If all ports are in use, the task gets the port of its slot, and stays pending until the
     * scheduler finds a node where that port is free.
     *
     * @param ports all ports of the task's service
     * @param tasks the tasks on all nodes that may use the ports, because the task has no node yet
     */
    public static List<PortConfig> select(Task task, List<PortConfig> ports, Collection<Task> tasks) {
        Set<Port> used = new HashSet<>();
        tasks.stream()
                .filter(other -> !other.getId().equals(task.getId()) && isActive(other))
                .flatMap(other -> PublishedPorts.onHost(other.getEndpoint().getPortsList()).stream())
                .forEach(hostPort -> used.add(hostPort.port()));
        List<PortConfig> selected = new ArrayList<>(ports);
        for (String text :
                task.getServiceAnnotations().getLabelsOrDefault(LABEL, "").split(",")) {
            List<PortConfig> range = parse(text);
            if (range.size() > 1) {
                keepOnePortOfRange(selected, range, Math.floorMod(task.getSlot() - 1, range.size()), used);
            }
        }
        return selected;
    }

    private static void keepOnePortOfRange(
            List<PortConfig> ports, List<PortConfig> range, int preferredOffset, Set<Port> used) {
        PortConfig first = range.get(0);
        int lowest = first.getPublishedPort();
        int chosen = IntStream.range(0, range.size())
                .map(step -> lowest + (preferredOffset + step) % range.size())
                .filter(number -> !used.contains(new Port(first.getProtocol(), number)))
                .findFirst()
                .orElse(lowest + preferredOffset);
        ports.removeIf(port -> port.getPublishMode() == PublishMode.HOST
                && port.getProtocol() == first.getProtocol()
                && port.getTargetPort() == first.getTargetPort()
                && port.getPublishedPort() >= lowest
                && port.getPublishedPort() < lowest + range.size()
                && port.getPublishedPort() != chosen);
    }

    private static boolean isActive(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE
                && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE;
    }

    /** Ignores an invalid range, because users can set any label, and an invalid label must not stop the allocator. */
    private static List<PortConfig> parse(String text) {
        try {
            return PortMapping.parse(text);
        } catch (ValueException e) {
            return List.of();
        }
    }
}
