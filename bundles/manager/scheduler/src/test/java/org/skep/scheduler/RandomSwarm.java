package org.skep.scheduler;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.skep.protocol.Annotations;
import org.skep.protocol.DiscreteGenericResource;
import org.skep.protocol.GenericResource;
import org.skep.protocol.NamedGenericResource;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.Version;
import org.skep.protocol.session.Inbox;
import org.skep.rules.placement.PlacementNode;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.strategy.StrategyRegistry;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.StoreLoop;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** A small swarm driven by action numbers, which add, change and remove nodes and tasks. */
final class RandomSwarm {

    private static final int NODES = 6;

    /** The task requirements of each service. */
    private static final List<UnaryOperator<Task.Builder>> SERVICES = List.of(
            task -> task,
            SchedulerFixture.reserving(1, 30),
            SchedulerFixture.placed(
                    placement -> placement.addConstraints("node.labels.zone==a").setMaxReplicas(2)),
            SchedulerFixture.hostPort(80, PortConfig.Protocol.TCP),
            RandomSwarm::requiringOneGpu,
            SchedulerFixture.both(SchedulerFixture.strategy("binpack"), SchedulerFixture.reserving(1, 10)),
            SchedulerFixture.both(SchedulerFixture.spreadOver("node.labels.zone"), SchedulerFixture.reserving(0, 20)),
            task -> task.clearServiceId().clearSpecVersion(),
            task -> task.setNodeId("n" + task.getId().length() % NODES).setSlot(0));

    final ManualLoops loops = new ManualLoops();
    final TestStore store = new TestStore(loops.clock());
    final SchedulerLoop scheduling =
            new SchedulerLoop(store, new StrategyRegistry(), (node, request, responses) -> new Inbox<>());
    private int number;

    RandomSwarm() {
        store.write(tx -> IntStream.range(0, SERVICES.size())
                .forEach(service -> tx.create(Service.newBuilder()
                        .setId("s" + service)
                        .setSpecVersion(Version.newBuilder().setIndex(1))
                        .setSpec(ServiceSpec.newBuilder()
                                .setAnnotations(Annotations.newBuilder().setName("s" + service))
                                .setReplicated(ReplicatedService.getDefaultInstance()))
                        .build())));
        new StoreLoop(loops.open("scheduler"), store, EnumSet.of(Kind.NODE, Kind.TASK, Kind.VOLUME), scheduling);
        loops.settle();
    }

    View view() {
        return store.view();
    }

    /** Adds a ready node. */
    void join(String id) {
        store.write(tx -> tx.create(Node.newBuilder()
                .setId(id)
                .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY))
                .build()));
        loops.settle();
    }

    /** Creates pending tasks without requirements for the service. */
    List<Task> createTasks(int service, int count) {
        List<Task> tasks = IntStream.range(0, count)
                .mapToObj(i -> SchedulerFixture.pendingTask("s" + service, "t" + number)
                        .setSlot(number++)
                        .build())
                .toList();
        store.write(tx -> tasks.forEach(tx::create));
        return tasks;
    }

    /** Moves the task to the node and assigns its generic resources there. */
    void move(Task task, Node node) {
        PlacementNode info = NodeIndex.of(view()).get(node.getId()).orElseThrow();
        store.write(tx -> tx.update(task.toBuilder()
                .setNodeId(node.getId())
                .clearAssignedGenericResources()
                .addAllAssignedGenericResources(info.chooseGenericResources(
                        task.getSpec().getResources().getReservations().getGenericList()))
                .build()));
        loops.settle();
    }

    /** Marks all assigned tasks as running. */
    void start() {
        store.write(tx -> tx.tasks().all().stream()
                .filter(PlacementNode::holdsResources)
                .forEach(task -> {
                    Task.Builder running = task.toBuilder();
                    running.getStatusBuilder().setState(TaskState.RUNNING);
                    tx.update(running.build());
                }));
        loops.settle();
    }

    /** @param number encodes the action, its target and its variant */
    void applyAction(int number) {
        int target = number / 10;
        store.write(tx -> {
            switch (number % 10) {
                case 0, 1 -> put(tx, target);
                case 2 -> put(tx, target, state(target / NODES));
                case 3 -> remove(tx, target);
                case 4, 5, 6 -> createTasks(tx, target);
                case 7 -> change(tx, target, task -> PlacementNode.holdsResources(task), this::end);
                case 8 -> change(tx, target, PlacementNode::active, task -> task.setDesiredState(TaskState.SHUTDOWN));
                default -> deleteTask(tx, target);
            }
        });
    }

    private static void put(Transaction tx, int target) {
        int variant = target / NODES;
        put(tx, target, node -> {
            node.getStatusBuilder().setState(NodeStatus.State.READY);
            node.getSpecBuilder().getAnnotationsBuilder().putLabels("zone", variant % 2 == 0 ? "a" : "b");
            node.getDescriptionBuilder()
                    .getResourcesBuilder()
                    .setNanoCpus((1 + variant % 4) * 1_000_000_000L)
                    .setMemoryBytes(50 + variant % 3 * 50)
                    .clearGeneric();
            for (int gpu = 0; gpu < variant % 3; gpu++) {
                node.getDescriptionBuilder().getResourcesBuilder().addGeneric(gpu("gpu" + gpu));
            }
            return node;
        });
    }

    private static void put(Transaction tx, int target, UnaryOperator<Node.Builder> change) {
        String id = "n" + target % NODES;
        tx.nodes()
                .get(id)
                .ifPresentOrElse(
                        node -> tx.update(change.apply(node.toBuilder()).build()),
                        () -> tx.create(
                                change.apply(Node.newBuilder().setId(id)).build()));
    }

    private static UnaryOperator<Node.Builder> state(int variant) {
        return node -> {
            node.getStatusBuilder().setState(variant % 3 == 0 ? NodeStatus.State.DOWN : NodeStatus.State.READY);
            node.getSpecBuilder().setAvailability(variant % 3 == 1 ? Availability.PAUSE : Availability.ACTIVE);
            return node;
        };
    }

    private static void remove(Transaction tx, int target) {
        tx.delete(Kind.NODE, "n" + target % NODES);
    }

    private void createTasks(Transaction tx, int target) {
        int service = target % SERVICES.size();
        for (int i = 0; i < 1 + target / SERVICES.size() % 4; i++) {
            String id = "t" + "x".repeat(number % NODES) + number++;
            Task.Builder task = SchedulerFixture.pendingTask("s" + service, id).setSlot(number);
            tx.create(SERVICES.get(service).apply(task).build());
        }
    }

    private static void change(Transaction tx, int target, Predicate<Task> filter, UnaryOperator<Task.Builder> change) {
        List<Task> some = tx.tasks().all().stream().filter(filter).toList();
        if (!some.isEmpty()) {
            Task task = some.get(target % some.size());
            tx.update(change.apply(task.toBuilder()).build());
        }
    }

    private Task.Builder end(Task.Builder task) {
        task.getStatusBuilder().setState(TaskState.FAILED).setAppliedAt(Times.timestamp(loops.now()));
        return task;
    }

    private static void deleteTask(Transaction tx, int target) {
        List<Task> all = new ArrayList<>(tx.tasks().all());
        if (!all.isEmpty()) {
            tx.delete(Kind.TASK, all.get(target % all.size()).getId());
        }
    }

    private static Task.Builder requiringOneGpu(Task.Builder task) {
        task.getSpecBuilder()
                .getResourcesBuilder()
                .getReservationsBuilder()
                .addGeneric(GenericResource.newBuilder()
                        .setDiscreteResourceSpec(DiscreteGenericResource.newBuilder()
                                .setKind("gpu")
                                .setValue(1)));
        return task;
    }

    private static GenericResource gpu(String name) {
        return GenericResource.newBuilder()
                .setNamedResourceSpec(
                        NamedGenericResource.newBuilder().setKind("gpu").setValue(name))
                .build();
    }
}
