package org.skep.overview.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.control.status.DrainState;
import org.skep.control.status.MoveText;
import org.skep.overview.snapshot.Status.Kind;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;

/**
 * Determines the status of a node.
 *
 * @param drain the state that {@code node drain --wait} shows; empty if the user cannot see all tasks
 */
record NodeStatusRules(Node node, Supplier<Optional<DrainState>> drain) {

    private static final int MAX_LISTED_TASKS = 10;

    Status status() {
        NodeStatus status = node.getStatus();
        if (status.getState() != NodeStatus.State.READY) {
            List<String> details = new ArrayList<>(List.of(status.getMessage()));
            details.removeIf(String::isEmpty);
            if (node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN) {
                drain.get().ifPresent(state -> details.addAll(state.describeLeftData(Names.of(node))));
            }
            return new Status(
                    Kind.BAD, Status.capitalized(status.getState()), details, "check the host, its network and skepd");
        }
        Status availability = switch (node.getSpec().getAvailability()) {
            case DRAIN -> drain.get().map(this::ofDrain).orElse(new Status(Kind.IDLE, "Accepts no tasks"));
            case PAUSE -> new Status(Kind.IDLE, "Paused");
            default -> new Status(Kind.GOOD, "Ready");
        };
        return findFault()
                .map(fault -> new Status(
                        Kind.BAD,
                        "Unhealthy",
                        Stream.concat(Stream.of(fault), availability.details().stream())
                                .toList(),
                        "run \"doctor\" on the node"))
                .orElse(availability);
    }

    private Optional<String> findFault() {
        NodeDescription description = node.getDescription();
        if (!description.getProblem().isEmpty()) {
            return Optional.of("cannot start tasks: " + description.getProblem());
        }
        return description.getNetworking().getPortsTakenList().stream()
                .map(port -> String.valueOf(port.getPublishedPort()))
                .reduce((first, second) -> first + ", " + second)
                .map(ports -> "cannot publish port " + ports
                        + ": another program on this node is using the port; other nodes are not affected");
    }

    private Status ofDrain(DrainState state) {
        String name = Names.of(node);
        Optional<SkepException> obstacle = state.findObstacle(name);
        List<String> details = new ArrayList<>();
        obstacle.ifPresent(error -> details.add(error.getMessage()));
        if (!state.remaining().isEmpty()) {
            details.add(describeTasks(state.remaining()));
        }
        state.moving().forEach(volume -> details.add(new MoveText(Names.of(volume), volume.getMove()).withProgress()));
        List<String> leftData = state.describeLeftData(name);
        if (obstacle.isPresent()) {
            // The obstacle already has the error of each failed move.
            leftData.forEach(line -> details.add(line.split(": ", 2)[0]));
            return new Status(Kind.BAD, "Drain blocked", details, obstacle.get().hint());
        }
        state.slots().forEach(slot -> details.add(slot.reason()));
        details.addAll(leftData);
        return state.isDrained()
                ? new Status(
                        Kind.IDLE,
                        leftData.isEmpty() ? "Drained" : "Drained, has data",
                        details,
                        leftData.isEmpty() ? "" : "\"node drain --dry-run " + name + "\" shows how to move the data")
                : new Status(Kind.MOVING, "Draining", details, "");
    }

    private String describeTasks(List<Task> tasks) {
        return tasks.size() + (tasks.size() == 1 ? " task is" : " tasks are") + " still on the node: "
                + tasks.stream()
                        .map(task -> TaskNames.of(task).replace(node.getId(), Names.of(node)))
                        .sorted()
                        .limit(MAX_LISTED_TASKS)
                        .collect(Collectors.joining(", "))
                + (tasks.size() > MAX_LISTED_TASKS ? ", ..." : "");
    }
}
