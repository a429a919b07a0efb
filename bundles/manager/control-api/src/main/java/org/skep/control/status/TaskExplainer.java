package org.skep.control.status;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;

/** Explains the placement and state of a task in short lines for users. */
final class TaskExplainer {

    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ISO_INSTANT.withZone(ZoneOffset.UTC);

    private final Service service;
    private final Function<String, Optional<Node>> nodes;

    TaskExplainer(Service service, Function<String, Optional<Node>> nodes) {
        this.service = service;
        this.nodes = nodes;
    }

    /** @param slotTasks all tasks of the slot, newest first */
    List<String> explain(Task task, List<Task> slotTasks) {
        List<String> reasons = new ArrayList<>();
        TaskState state = task.getStatus().getState();
        if (task.getDesiredState() == TaskState.REMOVE) {
            reasons.add("being removed: the service was scaled down or deleted");
        } else if (state.getNumber() > TaskState.RUNNING_VALUE) {
            reasons.add(describeEnded(task));
            describeRestart(task).ifPresent(reasons::add);
        } else if (task.getDesiredState() == TaskState.SHUTDOWN) {
            reasons.add("being stopped" + onNode(task));
        } else {
            reasons.add(describeLive(task));
            describeNodeProblem(task).ifPresent(reasons::add);
            nodes.apply(task.getNodeId())
                    .filter(node ->
                            task.hasDrainFailure() && node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN)
                    .ifPresent(node -> reasons.add("the drain cannot move the task: "
                            + task.getDrainFailure().getError()));
            slotTasks.stream()
                    .skip(slotTasks.indexOf(task) + 1L)
                    .findFirst()
                    .filter(previous -> previous.getStatus().getState().getNumber() > TaskState.RUNNING_VALUE)
                    .filter(previous -> previous.getStatus().getState() != TaskState.SHUTDOWN)
                    .ifPresent(previous -> reasons.add("the previous task " + describeEnded(previous)));
        }
        return reasons;
    }

    private String describeLive(Task task) {
        TaskStatus status = task.getStatus();
        String error = status.getErr();
        if (task.getDesiredState() == TaskState.READY && error.isEmpty()) {
            return stateName(status) + onNode(task) + ": " + describeNextStart(task);
        }
        return switch (status.getState()) {
            case NEW -> "waiting for its networks and ports" + reasonSuffix(error);
            case PENDING -> {
                if (status.getHeldBack()) {
                    yield error;
                }
                yield error.isEmpty() ? "waiting for a node to be chosen" : "cannot be scheduled: " + error;
            }
            case RUNNING -> "running" + onNode(task) + " since " + time(status);
            default -> {
                String cause = error.isEmpty() ? status.getMessage() : error;
                yield stateName(status) + onNode(task) + reasonSuffix(cause.equals(stateName(status)) ? "" : cause);
            }
        };
    }

    private static String describeNextStart(Task task) {
        if (!task.hasCrashLoop()) {
            return "starts when the task that it replaces has ended";
        }
        int failures = task.getCrashLoop().getFailures();
        String next = "next start at " + time(Times.instant(task.getCrashLoop().getNextTry()));
        if (failures < 2) {
            return next;
        }
        String cause = task.getCrashLoop().getRejected()
                ? "earlier tasks were rejected"
                : "crash loop, " + failures + " consecutive tasks failed";
        return cause + "; " + next + ", or at once with \"service update --force\"";
    }

    private String describeEnded(Task task) {
        TaskStatus status = task.getStatus();
        int code = status.getContainer().getExitCode();
        String cause = status.getErr().isEmpty() && code != 0 ? "exit code " + code : status.getErr();
        String disruption =
                status.getDisrupted() ? " (stopped from outside the swarm, for example by the host or the engine)" : "";
        return stateName(status) + onNode(task) + " at " + time(status) + reasonSuffix(cause) + disruption;
    }

    private Optional<String> describeRestart(Task task) {
        boolean complete = task.getStatus().getState() == TaskState.COMPLETE;
        RestartPolicy policy = task.getSpec().getRestart();
        if (ServiceState.isJob(service) && complete) {
            return Optional.empty();
        }
        if (task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE) {
            return Optional.of("a new task will replace it");
        }
        if (task.getSpec().hasRestart() && policy.getCondition() == RestartPolicy.RestartCondition.NONE) {
            return Optional.of("not restarted: the restart condition is none");
        }
        if (policy.getCondition() == RestartPolicy.RestartCondition.ON_FAILURE && complete) {
            return Optional.of("not restarted: it completed, and the restart condition is on-failure");
        }
        return Optional.of(policy.getMaxAttempts())
                .filter(max -> max > 0)
                .map(max -> "not restarted: at most " + max + " restarts"
                        + (policy.hasWindow()
                                ? " within "
                                        + Times.duration(policy.getWindow()).toSeconds() + "s"
                                : ""));
    }

    private Optional<String> describeNodeProblem(Task task) {
        if (task.getNodeId().isEmpty()) {
            return Optional.empty();
        }
        Optional<Node> node = nodes.apply(task.getNodeId());
        return node.isEmpty()
                ? Optional.of("its node is no longer part of the swarm")
                : node.map(Node::getStatus)
                        .filter(status -> status.getState() != NodeStatus.State.READY)
                        .map(status -> "node " + hostname(task.getNodeId()) + " is "
                                + status.getState().name().toLowerCase(Locale.ROOT)
                                + reasonSuffix(status.getMessage()));
    }

    String hostname(String nodeId) {
        return nodes.apply(nodeId)
                .map(node -> node.getDescription().getHostname())
                .filter(name -> !name.isEmpty())
                .orElse(nodeId);
    }

    private String onNode(Task task) {
        return task.getNodeId().isEmpty() ? "" : " on node " + hostname(task.getNodeId());
    }

    private static String stateName(TaskStatus status) {
        return status.getState().name().toLowerCase(Locale.ROOT);
    }

    private static String reasonSuffix(String reason) {
        return reason.isEmpty() ? "" : ": " + reason;
    }

    private static String time(TaskStatus status) {
        return time(Times.instant(status.getTimestamp()));
    }

    private static String time(Instant time) {
        return TIME_FORMAT.format(time.truncatedTo(ChronoUnit.SECONDS));
    }
}
