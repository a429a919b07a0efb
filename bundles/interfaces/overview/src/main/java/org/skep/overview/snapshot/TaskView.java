package org.skep.overview.snapshot;

import static java.util.Map.entry;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.control.status.Phase;
import org.skep.control.status.SlotStatus;
import org.skep.overview.snapshot.Status.Kind;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;

/**
 * Converts a task to the dashboard's JSON form. The key {@code of} holds the service name, {@code active} whether the
 * task runs or should run, and {@code attached} the task's addresses by network ID.
 */
final class TaskView {

    private TaskView() {}

    /** @param slot the status of the task's slot, if this task is the slot's current task */
    static Map<String, Object> of(Task task, Optional<SlotStatus> slot, boolean canary, boolean nodeReady) {
        TaskStatus status = task.getStatus();
        boolean running = status.getState() == TaskState.RUNNING;
        return Map.ofEntries(
                entry("of", task.getServiceAnnotations().getName()),
                entry("service", task.getServiceId()),
                entry("slot", task.getSlot()),
                entry("canary", canary),
                entry("node", task.getNodeId()),
                entry("state", status.getState().name().toLowerCase(Locale.ROOT)),
                entry("active", isDesired(task) || running),
                entry("status", status(task, slot, nodeReady).toJson()),
                entry("error", status.getErr()),
                entry("exit", status.getContainer().getExitCode()),
                entry("since", Times.instant(status.getTimestamp()).toEpochMilli()),
                entry("created", Times.instant(task.getMeta().getCreatedAt()).toEpochMilli()),
                entry("image", task.getSpec().getContainer().getImage()),
                entry("ports", PortView.of(status.getPortStatus().getPortsList())),
                entry("attached", addressesByNetwork(task)));
    }

    static boolean isDesired(Task task) {
        return task.getDesiredStateValue() <= TaskState.COMPLETE_VALUE;
    }

    private static Status status(Task task, Optional<SlotStatus> slot, boolean nodeReady) {
        TaskState state = task.getStatus().getState();
        if (state == TaskState.RUNNING) {
            if (!nodeReady) {
                return new Status(Kind.BAD, "Unreachable");
            }
            return isDesired(task) ? new Status(Kind.GOOD, "Running") : new Status(Kind.MOVING, "Stopping");
        }
        boolean stuck = slot.filter(current -> current.phase() == Phase.STUCK).isPresent();
        Kind kind = switch (state) {
            case FAILED, REJECTED, ORPHANED -> Kind.BAD;
            case COMPLETE, SHUTDOWN -> Kind.IDLE;
            default -> stuck ? Kind.BAD : Kind.MOVING;
        };
        String suffix = stuck && state.getNumber() < TaskState.RUNNING_VALUE ? ", stuck" : "";
        return new Status(
                kind,
                Status.capitalized(state) + suffix,
                slot.map(SlotStatus::reasons).orElse(List.of()),
                "");
    }

    private static Map<String, List<String>> addressesByNetwork(Task task) {
        Map<String, List<String>> addresses = new HashMap<>();
        task.getNetworksList()
                .forEach(attachment ->
                        addresses.put(attachment.getNetwork().getId(), List.copyOf(attachment.getAddressesList())));
        return addresses;
    }
}
