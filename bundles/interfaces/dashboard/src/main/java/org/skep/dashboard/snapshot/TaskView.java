package org.skep.dashboard.snapshot;

import static java.util.Map.entry;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.control.status.Phase;
import org.skep.control.status.SlotStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;

/**
 * Converts a task to the dashboard's JSON form. The key {@code of} holds the service name, {@code wanted} whether the
 * task should still run, {@code why} the reasons that the task is not running, and {@code attached} the task's
 * addresses by network ID.
 */
final class TaskView {

    private TaskView() {}

    /** @param slot the status of the task's slot, if this task is the slot's current task */
    static Map<String, Object> of(Task task, Optional<SlotStatus> slot, boolean canary) {
        TaskStatus status = task.getStatus();
        boolean running = status.getState() == TaskState.RUNNING;
        return Map.ofEntries(
                entry("of", task.getServiceAnnotations().getName()),
                entry("service", task.getServiceId()),
                entry("slot", task.getSlot()),
                entry("canary", canary),
                entry("node", task.getNodeId()),
                entry("state", status.getState().name().toLowerCase(Locale.ROOT)),
                entry("wanted", task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE),
                entry("stuck", slot.filter(it -> it.phase() == Phase.STUCK).isPresent()),
                entry(
                        "why",
                        slot.filter(it -> !running).map(SlotStatus::reasons).orElse(List.of())),
                entry("error", status.getErr()),
                entry("exit", status.getContainer().getExitCode()),
                entry("since", Times.instant(status.getTimestamp()).toEpochMilli()),
                entry("created", Times.instant(task.getMeta().getCreatedAt()).toEpochMilli()),
                entry("image", task.getSpec().getContainer().getImage()),
                entry("ports", PortView.of(status.getPortStatus().getPortsList())),
                entry("attached", addressesByNetwork(task)));
    }

    private static Map<String, List<String>> addressesByNetwork(Task task) {
        Map<String, List<String>> addresses = new HashMap<>();
        task.getNetworksList()
                .forEach(attachment ->
                        addresses.put(attachment.getNetwork().getId(), List.copyOf(attachment.getAddressesList())));
        return addresses;
    }
}
