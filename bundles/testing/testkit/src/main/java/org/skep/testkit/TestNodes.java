package org.skep.testkit;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.skep.api.runtime.TaskUsage;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.store.View;
import org.skep.store.testing.TestStore;

/** Writes the states that the agents of real nodes would report. */
final class TestNodes {

    private static final long NANO_CPUS = 64_000_000_000L;
    private static final long MEMORY_BYTES = 256L << 30;

    private final TestStore store;
    private final InstantSource clock;
    private final Map<String, CpuUse> cpuByTask = new HashMap<>();

    private record CpuUse(long nanos, Instant since, double cpus) {
        long nanosAt(Instant now) {
            return nanos + Math.round(Math.max(0, Duration.between(since, now).toNanos()) * cpus);
        }
    }

    TestNodes(TestStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    void add(String id, String hostname, NodeRole role) {
        int number = store.view().nodes().size() + 1;
        Node.Builder node = Node.newBuilder().setId(id).setRole(role);
        node.getSpecBuilder().setDesiredRole(role).setMembership(NodeSpec.Membership.ACCEPTED);
        node.getStatusBuilder().setState(NodeStatus.State.READY).setAddr("10.200." + number / 256 + "." + number % 256);
        node.getDescriptionBuilder()
                .setHostname(hostname)
                .setFeatureLevel(FeatureLevel.KNOWN)
                .getResourcesBuilder()
                .setNanoCpus(NANO_CPUS)
                .setMemoryBytes(MEMORY_BYTES);
        store.write(tx -> tx.create(node.build()));
    }

    void change(String nodeId, Consumer<Node.Builder> change) {
        store.write(tx -> {
            Node.Builder node =
                    tx.nodes().get(nodeId).orElseThrow(() -> ControlErrors.notFound("node", nodeId)).toBuilder();
            change.accept(node);
            tx.update(node.build());
        });
    }

    /** Moves the assigned tasks of a service to their desired states, and returns whether a task has changed. */
    boolean advanceTasks(String serviceId) {
        return store.update(tx -> {
            boolean changed = false;
            for (Task task : List.copyOf(tx.tasks().ofService(serviceId))) {
                int state = task.getStatus().getStateValue();
                TaskState target = switch (task.getDesiredState()) {
                    case READY -> TaskState.READY;
                    case RUNNING, COMPLETE -> TaskState.RUNNING;
                    default -> TaskState.SHUTDOWN;
                };
                if (state >= TaskState.ASSIGNED_VALUE
                        && state <= TaskState.RUNNING_VALUE
                        && state < target.getNumber()
                        && isNodeReady(tx, task)) {
                    tx.update(withState(task, target).build());
                    changed = true;
                }
            }
            return changed;
        });
    }

    private static boolean isNodeReady(View view, Task task) {
        return view.nodes()
                .get(task.getNodeId())
                .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
                .isPresent();
    }

    void exitTask(String taskId, int exitCode) {
        store.write(tx -> {
            Task task = find(tx, taskId);
            int state = task.getStatus().getStateValue();
            if (state < TaskState.ASSIGNED_VALUE || state > TaskState.RUNNING_VALUE) {
                throw new IllegalStateException("task " + taskId + " cannot exit in the state "
                        + task.getStatus().getState());
            }
            Task.Builder ended = withState(task, exitCode == 0 ? TaskState.COMPLETE : TaskState.FAILED);
            ended.getStatusBuilder().setErr(exitCode == 0 ? "" : "task: non-zero exit (" + exitCode + ")");
            ended.getStatusBuilder().getContainerBuilder().setExitCode(exitCode);
            tx.update(ended.build());
        });
    }

    private Task.Builder withState(Task task, TaskState state) {
        Task.Builder changed = task.toBuilder();
        changed.getStatusBuilder()
                .setState(state)
                .setMessage(state.name().toLowerCase(Locale.ROOT))
                .setTimestamp(Times.timestamp(clock.instant()))
                .setAppliedAt(Times.timestamp(clock.instant()));
        return changed;
    }

    private static Task find(View view, String taskId) {
        return view.tasks().get(taskId).orElseThrow(() -> ControlErrors.notFound("task", taskId));
    }

    void setCpu(String taskId, double cpus) {
        Instant now = clock.instant();
        cpuByTask.compute(
                find(store.view(), taskId).getId(),
                (id, before) -> new CpuUse(before == null ? 0 : before.nanosAt(now), now, cpus));
    }

    Map<String, TaskUsage> usage(List<String> taskIds) {
        View view = store.view();
        Instant now = clock.instant();
        Map<String, TaskUsage> usage = new HashMap<>();
        for (String id : taskIds) {
            boolean running = view.tasks()
                    .get(id)
                    .filter(task -> task.getStatus().getState() == TaskState.RUNNING && isNodeReady(view, task))
                    .isPresent();
            if (running && cpuByTask.containsKey(id)) {
                usage.put(id, new TaskUsage(now, cpuByTask.get(id).nanosAt(now), 0, MEMORY_BYTES, 0, 0, 0, 0, 1));
            }
        }
        return Map.copyOf(usage);
    }
}
