package org.skep.orchestrator;

import com.google.protobuf.Duration;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.OrchestrationConfig;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Resources;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.Version;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Kind;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** Runs the orchestrator on an in-memory store, and simulates the scheduler and the nodes synchronously. */
public final class OrchestratorFixture {

    public final ManualLoops loops = new ManualLoops();
    public final TestStore store = new TestStore(new TickingClock(loops.clock()));
    public final FakePulls pulls = new FakePulls();

    private final Map<String, TaskState> outcomes = new HashMap<>();
    private long lastSlot = Long.MAX_VALUE;
    private boolean nodesStopTasks = true;
    private boolean onePerNode;
    private Orchestrator orchestrator;

    public OrchestratorFixture start() {
        orchestrator = new Orchestrator(store, loops, pulls);
        orchestrator.start();
        settle();
        return this;
    }

    /** Replaces the orchestrator, as a leader change does. */
    public OrchestratorFixture failOver() {
        orchestrator.close();
        return start();
    }

    /** Stops the orchestrator, as when there is no leader. */
    public void stopLeader() {
        orchestrator.close();
    }

    public void limitHistory(long limit) {
        store.write(tx -> tx.create(Cluster.newBuilder()
                .setId("c")
                .setSpec(ClusterSpec.newBuilder()
                        .setOrchestration(OrchestrationConfig.newBuilder().setTaskHistoryRetentionLimit(limit)))
                .build()));
        settle();
    }

    /** Leaves tasks in higher slots pending. */
    public void limitSchedulableSlots(long slot) {
        lastSlot = slot;
    }

    /** Limits each node to one task per service. */
    public void onePerNode() {
        onePerNode = true;
    }

    /** Makes tasks with this image reach this state instead of RUNNING. */
    public void setOutcome(String image, TaskState state) {
        outcomes.put(image, state);
    }

    /** Makes nodes keep running the tasks that should stop. */
    public void nodesIgnoreStops() {
        nodesStopTasks = false;
    }

    public void nodesHonourStops() {
        nodesStopTasks = true;
        settle();
    }

    public void node(String id) {
        node(id, node -> node);
    }

    public void node(String id, UnaryOperator<Node.Builder> more) {
        Node.Builder node = Node.newBuilder()
                .setId(id)
                .setSpec(NodeSpec.newBuilder().setAvailability(Availability.ACTIVE))
                .setDescription(NodeDescription.newBuilder()
                        .setHostname(id)
                        .setResources(Resources.newBuilder()
                                .setNanoCpus(4_000_000_000L)
                                .setMemoryBytes(1L << 32)))
                .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY));
        store.write(tx -> tx.create(more.apply(node).build()));
        settle();
    }

    public void changeNode(String id, UnaryOperator<Node.Builder> change) {
        store.write(tx -> tx.update(
                change.apply(tx.nodes().get(id).orElseThrow().toBuilder()).build()));
        settle();
    }

    public void drain(String id) {
        changeNode(id, node -> node.setSpec(node.getSpec().toBuilder().setAvailability(Availability.DRAIN)));
    }

    public void down(String id) {
        changeNode(id, node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
    }

    /** Returns a spec with a restart delay of one second. */
    public static ServiceSpec.Builder spec(String name, String image) {
        return ServiceSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name))
                .setTask(TaskSpec.newBuilder()
                        .setContainer(ContainerSpec.newBuilder().setImage(image))
                        .setRestart(RestartPolicy.newBuilder()
                                .setCondition(RestartCondition.ANY)
                                .setDelay(seconds(1))));
    }

    public static ServiceSpec.Builder replicated(String name, int replicas) {
        return spec(name, "v1").setReplicated(ReplicatedService.newBuilder().setReplicas(replicas));
    }

    public static ServiceSpec.Builder global(String name) {
        return spec(name, "v1").setGlobal(GlobalService.getDefaultInstance());
    }

    public static Duration seconds(int seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }

    /** Creates a service whose ID is its name. */
    public void create(ServiceSpec.Builder spec) {
        store.write(tx -> tx.create(Service.newBuilder()
                .setId(spec.getAnnotations().getName())
                .setSpec(spec)
                .setSpecVersion(Version.newBuilder().setIndex(1))
                .build()));
        settle();
    }

    /** Changes a service's spec as the Control API does. */
    public void change(String service, UnaryOperator<ServiceSpec.Builder> change) {
        store.write(tx -> {
            Service before = tx.services().get(service).orElseThrow();
            tx.update(before.toBuilder()
                    .setSpec(change.apply(before.getSpec().toBuilder()))
                    .setSpecVersion(Version.newBuilder()
                            .setIndex(before.getMeta().getVersion().getIndex() + 1000))
                    .setPreviousSpec(before.getSpec())
                    .setPreviousSpecVersion(before.getSpecVersion())
                    .clearUpdateStatus()
                    .build());
        });
        settle();
    }

    /** Starts a new iteration of a job, as the Control API does. */
    public void runAgain(String job) {
        store.write(tx -> {
            Service.Builder service = tx.services().get(job).orElseThrow().toBuilder();
            service.getJobStatusBuilder()
                    .getJobIterationBuilder()
                    .setIndex(service.getJobStatus().getJobIteration().getIndex() + 1);
            tx.update(service.build());
        });
        settle();
    }

    public void scale(String service, int replicas) {
        change(
                service,
                spec -> spec.setReplicated(ReplicatedService.newBuilder().setReplicas(replicas)));
    }

    public void image(String service, String image) {
        change(
                service,
                spec -> spec.setTask(spec.getTask().toBuilder()
                        .setContainer(ContainerSpec.newBuilder().setImage(image))));
    }

    public void remove(String service) {
        store.write(tx -> tx.delete(Kind.SERVICE, service));
        settle();
    }

    public Service service(String id) {
        return store.view().services().get(id).orElseThrow();
    }

    /** All tasks of a service, by slot and age. */
    public List<Task> tasks(String service) {
        return store.view().tasks().ofService(service).stream()
                .sorted(Comparator.comparingLong(Task::getSlot)
                        .thenComparing(task -> task.getSlot() == 0 ? task.getNodeId() : "")
                        .thenComparing(TaskStates.OLDEST_FIRST))
                .toList();
    }

    public List<Task> running(String service) {
        return tasks(service).stream().filter(TaskStates::isRunning).toList();
    }

    public List<Task> active(String service) {
        return tasks(service).stream().filter(TaskStates::isActive).toList();
    }

    public List<String> images(String service) {
        return running(service).stream()
                .map(task -> task.getSpec().getContainer().getImage())
                .toList();
    }

    public List<Long> slots(List<Task> tasks) {
        return tasks.stream().map(Task::getSlot).toList();
    }

    public void end(Task task, TaskState state) {
        report(task.getId(), state);
        settle();
    }

    /** Ends the task as a restart of its host does. */
    public void disrupt(Task task) {
        store.write(tx -> tx.update(task.toBuilder()
                .setStatus(task.getStatus().toBuilder()
                        .setState(TaskState.FAILED)
                        .setAppliedAt(Times.timestamp(loops.now()))
                        .setDisrupted(true))
                .build()));
        settle();
    }

    private void report(String id, TaskState state) {
        store.write(tx -> tx.tasks().get(id).ifPresent(task -> {
            TaskStatus.Builder status = task.getStatus().toBuilder()
                    .setState(state)
                    .setTimestamp(Times.timestamp(loops.now()))
                    .setAppliedAt(Times.timestamp(loops.now()));
            if (state == TaskState.RUNNING) {
                status.setRunningSince(Times.timestamp(loops.now()));
            } else if (state == TaskState.FAILED) {
                status.setErr("task: non-zero exit (1)");
            }
            tx.update(task.toBuilder()
                    .setStatus(
                            ConstraintRejection.test(task) ? ConstraintRejection.ended(status.build()) : status.build())
                    .build());
        }));
    }

    public void advance(java.time.Duration duration) {
        for (long ms = 0; ms < duration.toMillis(); ms += 50) {
            loops.advance(java.time.Duration.ofMillis(50));
            settle();
        }
    }

    /** Runs until no task changes. */
    public void settle() {
        do {
            loops.settle();
        } while (moveTasks());
    }

    private boolean moveTasks() {
        boolean moved = false;
        for (Task task : new ArrayList<>(store.view().tasks().all())) {
            moved |= moveTask(task);
        }
        return moved;
    }

    private boolean moveTask(Task task) {
        boolean fresh = task.getStatus().getState().getNumber() < TaskState.ASSIGNED_VALUE;
        if (TaskStates.isActive(task) && fresh) {
            return assign(task);
        }
        boolean rejected = ConstraintRejection.mayStillRun(task);
        if (fresh || TaskStates.hasEnded(task) && !rejected || down(task) || rejected && TaskStates.isActive(task)) {
            return false;
        }
        if (!TaskStates.isActive(task)) {
            if (nodesStopTasks) {
                report(task.getId(), TaskState.SHUTDOWN);
            }
            return nodesStopTasks;
        }
        boolean called = task.getDesiredState().getNumber() >= TaskState.RUNNING_VALUE;
        TaskState setOutcome =
                outcomes.getOrDefault(task.getSpec().getContainer().getImage(), TaskState.RUNNING);
        if (!called || TaskStates.isRunning(task) || task.getStatus().getState() == setOutcome) {
            return false;
        }
        report(task.getId(), setOutcome);
        return true;
    }

    private boolean down(Task task) {
        return TaskStates.isNodeDown(task, store.view());
    }

    /** Gives each object a distinct creation time. */
    private static final class TickingClock extends Clock {

        private final Clock clock;
        private long ticks;

        TickingClock(Clock clock) {
            this.clock = clock;
        }

        @Override
        public ZoneId getZone() {
            return clock.getZone();
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            return clock.instant().plusNanos(++ticks);
        }
    }

    /** Assigns the task to the node with the fewest tasks. */
    private boolean assign(Task task) {
        var node = store.view().nodes().all().stream()
                .filter(candidate ->
                        task.getNodeId().isEmpty() || task.getNodeId().equals(candidate.getId()))
                .filter(candidate -> candidate.getSpec().getAvailability() == Availability.ACTIVE
                        && candidate.getStatus().getState() == NodeStatus.State.READY
                        && task.getSlot() <= lastSlot)
                .filter(candidate -> !onePerNode || occupant(task, candidate).isEmpty())
                .min(Comparator.comparing(this::load).thenComparing(Node::getId));
        node.ifPresent(found -> store.write(tx -> tx.update(task.toBuilder()
                .setNodeId(found.getId())
                .setEndpoint(task.getEndpoint().toBuilder()
                        .addAllPorts(task.getEndpoint().getSpec().getPortsList()))
                .setStatus(task.getStatus().toBuilder().setState(TaskState.ASSIGNED))
                .build())));
        return node.isPresent() || onePerNode && waitForPredecessor(task);
    }

    private Optional<Task> occupant(Task task, Node node) {
        return store.view().tasks().onNode(node.getId()).stream()
                .filter(other -> other.getServiceId().equals(task.getServiceId()) && !TaskStates.hasEnded(other))
                .findFirst();
    }

    /** Records that the slot's older task blocks this one. */
    private boolean waitForPredecessor(Task task) {
        Optional<Task> old = tasks(task.getServiceId()).stream()
                .filter(other -> other.getSlot() == task.getSlot() && TaskStates.isRunning(other))
                .findFirst();
        boolean news = old.filter(other -> !task.getStatus().getWaitsFor().equals(other.getId()))
                .isPresent();
        if (news) {
            store.write(tx -> tx.update(task.toBuilder()
                    .setStatus(
                            task.getStatus().toBuilder().setWaitsFor(old.get().getId()))
                    .build()));
        }
        return news;
    }

    private long load(Node node) {
        return store.view().tasks().onNode(node.getId()).stream()
                .filter(TaskStates::isActive)
                .count();
    }
}
