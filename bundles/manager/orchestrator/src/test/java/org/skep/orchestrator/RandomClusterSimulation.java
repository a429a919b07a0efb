package org.skep.orchestrator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.Version;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/**
 * Runs the orchestrator with a simulated scheduler and nodes, whose delays are determined by a seed. Tasks with the
 * image {@code bad} fail before or soon after they start, tasks with {@code stuck} never run, and some tasks with
 * {@code mixed} do either.
 */
public final class RandomClusterSimulation {

    static final Duration TICK = Duration.ofMillis(250);

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private final Random random;
    private final Runnable check;
    private final Set<Long> failed = new HashSet<>();
    private final Set<Long> crashed = new HashSet<>();
    private Orchestrator leader;

    /** @param check asserts the invariants after every step */
    public RandomClusterSimulation(long seed, Consumer<RandomClusterSimulation> check) {
        this.random = new Random(seed);
        this.check = () -> check.accept(this);
        store.write(tx -> tx.create(Node.newBuilder()
                .setId("n1")
                .setSpec(NodeSpec.getDefaultInstance())
                .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY))
                .build()));
        leader = new Orchestrator(store, loops, new FakePulls());
        leader.start();
    }

    public void create(ServiceSpec.Builder spec) {
        store.write(tx -> tx.create(Service.newBuilder()
                .setId("web")
                .setSpec(spec)
                .setSpecVersion(Version.getDefaultInstance())
                .build()));
        loops.settle();
        while (runningSlots().size() < spec.getReplicated().getReplicas()) {
            move();
        }
    }

    public void image(String image) {
        store.write(tx -> {
            Service service = tx.services().get("web").orElseThrow();
            ServiceSpec.Builder spec = service.getSpec().toBuilder();
            spec.getTaskBuilder().getContainerBuilder().setImage(image);
            tx.update(service.toBuilder()
                    .setSpec(spec)
                    .setSpecVersion(service.getMeta().getVersion())
                    .setPreviousSpec(service.getSpec())
                    .setPreviousSpecVersion(service.getSpecVersion())
                    .clearUpdateStatus()
                    .build());
        });
        loops.settle();
        check.run();
    }

    public void scale(int replicas) {
        store.write(tx -> {
            Service service = tx.services().get("web").orElseThrow();
            tx.update(service.toBuilder()
                    .setSpec(service.getSpec().toBuilder()
                            .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas)))
                    .setPreviousSpec(service.getSpec())
                    .setPreviousSpecVersion(service.getSpecVersion())
                    .clearUpdateStatus()
                    .build());
        });
        loops.settle();
        check.run();
    }

    public void changeLeader() {
        leader.close();
        leader = new Orchestrator(store, loops, new FakePulls());
        leader.start();
        loops.settle();
        check.run();
    }

    /** Makes log writes fail for a while. */
    public void outage() {
        store.failWrites(SkepException.resource("LOG_UNWRITABLE", "disk full", "", null));
        loops.advance(Duration.ofSeconds(2));
        store.failWrites(null);
        loops.settle();
        check.run();
    }

    /** Advances time by one tick, in which some tasks change state. */
    public void tick() {
        loops.advance(TICK);
        check.run();
        move();
    }

    private void move() {
        for (Task task : new ArrayList<>(store.view().tasks().all())) {
            if (random.nextInt(3) == 0) {
                store.view().tasks().get(task.getId()).ifPresent(this::move);
                loops.settle();
                check.run();
            }
        }
    }

    private void move(Task task) {
        TaskState state = task.getStatus().getState();
        if (TaskStates.hasEnded(task)) {
            return;
        }
        if (!TaskStates.isActive(task)) {
            report(task, TaskState.SHUTDOWN);
        } else if (state == TaskState.NEW) {
            report(task, TaskState.ASSIGNED);
        } else if (task.getDesiredState() == TaskState.RUNNING) {
            advanceTask(task);
        }
    }

    private void advanceTask(Task task) {
        String image = task.getSpec().getContainer().getImage();
        String fate = image.equals("mixed")
                ? List.of("good", "bad", "good", "stuck").get(task.getId().hashCode() & 3)
                : image;
        boolean up = TaskStates.isRunning(task);
        if (fate.equals("bad") && (up || random.nextBoolean())) {
            failed.add(task.getSlot());
            if (up) {
                crashed.add(task.getSlot());
            }
            report(task, up ? TaskState.FAILED : TaskState.REJECTED);
        } else if (!fate.equals("stuck") && !up) {
            report(task, TaskState.RUNNING);
        }
    }

    private void report(Task task, TaskState state) {
        TaskStatus.Builder status =
                task.getStatus().toBuilder().setState(state).setAppliedAt(Times.timestamp(loops.now()));
        if (state == TaskState.RUNNING) {
            status.setRunningSince(Times.timestamp(loops.now()));
        }
        store.write(tx -> tx.update(tx.tasks().get(task.getId()).orElseThrow().toBuilder()
                .setNodeId("n1")
                .setStatus(status)
                .build()));
    }

    public Service service() {
        return store.view().services().get("web").orElseThrow();
    }

    public List<Task> tasks() {
        return store.view().tasks().ofService("web").stream()
                .sorted(Comparator.comparingLong(Task::getSlot).thenComparing(TaskStates.OLDEST_FIRST))
                .toList();
    }

    /** Returns the slots with an active task that is running. */
    public Set<Long> runningSlots() {
        Set<Long> slots = new HashSet<>();
        for (Task task : store.view().tasks().ofService("web")) {
            if (TaskStates.isActive(task) && TaskStates.isRunning(task)) {
                slots.add(task.getSlot());
            }
        }
        return slots;
    }

    /** Returns the slots in which a task has failed after it ran. */
    public Set<Long> crashedSlots() {
        return crashed;
    }

    /** Returns the slots in which a task has failed, before or after it ran. */
    public Set<Long> failedSlots() {
        return failed;
    }
}
