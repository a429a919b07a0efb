package org.skep.plugin.host;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.api.swarm.TaskInfo;
import org.skep.pki.NodeKeys.State;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.rules.Outdated;
import org.skep.store.View;

/** Presents a task to plug-ins. */
record StoredTaskInfo(Task task, View view) implements TaskInfo {

    @Override
    public String id() {
        return task.getId();
    }

    @Override
    public String serviceId() {
        return task.getServiceId();
    }

    @Override
    public long slot() {
        return task.getSlot();
    }

    @Override
    public Optional<String> nodeId() {
        return Optional.of(task.getNodeId()).filter(id -> !id.isEmpty());
    }

    @Override
    public State state() {
        return switch (task.getStatus().getState()) {
            case RUNNING -> State.RUNNING;
            case COMPLETE -> State.COMPLETE;
            case FAILED, REJECTED -> State.FAILED;
            case SHUTDOWN, REMOVE, ORPHANED -> State.STOPPED;
            default -> task.getNodeId().isEmpty() ? State.PENDING : State.STARTING;
        };
    }

    @Override
    public Instant since() {
        return Times.instant(task.getStatus().getTimestamp());
    }

    @Override
    public boolean stopping() {
        return task.getDesiredStateValue() > TaskState.COMPLETE_VALUE;
    }

    @Override
    public boolean outdated() {
        return view.services()
                .get(task.getServiceId())
                .filter(service -> !Outdated.test(task, service, view.nodes()::get))
                .isEmpty();
    }

    @Override
    public String error() {
        return task.getStatus().getErr();
    }

    @Override
    public boolean crashLooping() {
        return task.getCrashLoop().getFailures() >= 2;
    }

    @Override
    public long run() {
        return task.getJobIteration().getIndex();
    }

    @Override
    public Map<String, List<String>> addresses() {
        Map<String, List<String>> addresses = new TreeMap<>();
        for (NetworkAttachment attachment : task.getNetworksList()) {
            addresses.put(
                    attachment.getNetwork().getSpec().getAnnotations().getName(),
                    attachment.getAddressesList().stream()
                            .map(address -> address.replaceFirst("/.*", ""))
                            .toList());
        }
        return Collections.unmodifiableMap(addresses);
    }

    /** Omits the specification, whose environment may be confidential. */
    @Override
    public String toString() {
        return "task " + id() + " (" + state() + ")";
    }
}
