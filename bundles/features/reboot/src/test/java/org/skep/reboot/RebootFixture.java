package org.skep.reboot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.allocator.Allocator;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.api.swarm.Resource;
import org.skep.control.plugin.PluginServices;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.testing.FakeConsensus;
import org.skep.orchestrator.Orchestrator;
import org.skep.plugin.host.LocalLeaderAccess;
import org.skep.plugin.host.PluginCommitter;
import org.skep.plugin.host.PluginSwarm;
import org.skep.plugin.host.PluginWatches;
import org.skep.plugin.host.SwarmContext;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.Volume;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.rules.NodeRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.Scheduler;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;
import org.skep.testkit.FakeNodeQueries;

/** The leader's real orchestrator and scheduler with the reboot controller, on simulated nodes and a manual clock. */
final class RebootFixture implements AutoCloseable {

    private static final String LEADER = "m1";

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    final FakeConsensus consensus = new FakeConsensus(LEADER);
    private final LocalControlFixture control = new LocalControlFixture(
            new SwarmMembership(LEADER, "cluster"),
            store,
            consensus,
            new ServiceExtensions(new PluginServices<>(Duration.ofMinutes(1))),
            loops.clock());
    private final SwarmContext context =
            new SwarmContext(control.store(), new PluginWatches(loops), tasks -> Map.of(), loops.clock());
    private final PluginCommitter committer = new PluginCommitter(
            control.store(),
            new ServiceWriter(new PlacementStrategyRegistry(), control.drivers(), loops.clock()),
            (owner, user, service, change) -> {});
    final PluginSwarm swarm = new PluginSwarm(
            "org.skep.reboot", context, new LocalLeaderAccess(control.store(), committer::commit, () -> {}));
    private final List<Runnable> shutdown = new ArrayList<>();

    /** The answers of all nodes, by question. Other answers are "no". */
    final Map<RebootAgent.Question, String> yes = new HashMap<>(Map.of(RebootAgent.Question.PRESENT, ""));

    /** The nodes on which new tasks fail. */
    final Set<String> failing = new HashSet<>();

    private final NodeQueries queries = new FakeNodeQueries(nodeId -> Optional.of(new Agent()));

    private final class Agent implements NodeQueryHandler<RebootAgent.Request, RebootAgent.Status> {
        @Override
        public NodeQuery<RebootAgent.Request, RebootAgent.Status> query() {
            return RebootAgent.QUERY;
        }

        @Override
        public RebootAgent.Status handle(RebootAgent.Request request) {
            return new RebootAgent.Status(
                    yes.containsKey(request.question()), yes.getOrDefault(request.question(), ""));
        }
    }

    RebootFixture() {
        store.write(tx -> tx.create(Cluster.newBuilder()
                .setId("cluster")
                .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build()));
        control.becomeLeader();
        NodeRequestBroker pulls = (node, request, responses) -> {
            FromNode.Builder pulled = FromNode.newBuilder();
            pulled.getImagePullBuilder();
            responses.take(pulled.build());
            return new Inbox<>();
        };
        control.broker(pulls);
        Orchestrator orchestrator = new Orchestrator(store, loops, pulls);
        Allocator allocator = new Allocator(store, loops);
        Scheduler scheduler = new Scheduler(store, loops, pulls);
        orchestrator.start();
        allocator.start();
        scheduler.start();
        shutdown.addAll(List.of(orchestrator::close, allocator::close, scheduler::close, swarm::close, store::close));
    }

    /** A node whose name starts with m is a manager. */
    void join(String name) {
        Node.Builder node = Node.newBuilder().setId(name);
        node.getSpecBuilder().setMembership(NodeSpec.Membership.ACCEPTED);
        node.getStatusBuilder().setState(NodeStatus.State.READY);
        node.getDescriptionBuilder().setHostname(name).setBootId("first").setFeatureLevel(FeatureLevel.KNOWN);
        if (name.startsWith("m")) {
            node.setRole(NodeRole.NODE_ROLE_MANAGER);
            if (!name.equals(LEADER)) {
                consensus.with(name, true, true);
            }
        }
        store.write(tx -> tx.create(node.build()));
    }

    void changeNode(String id, Consumer<Node.Builder> change) {
        Node.Builder node = node(id).toBuilder();
        change.accept(node);
        store.write(tx -> tx.update(node.build()));
    }

    Node node(String id) {
        return store.view().nodes().get(id).orElseThrow();
    }

    /** @param volume empty for a service without data */
    void create(String name, int replicas, UpdateOrder order, String volume) throws InterruptedException {
        create(name, replicas, order, volume, ServiceSpec.newBuilder());
    }

    void create(String name, int replicas, UpdateOrder order, String volume, ServiceSpec.Builder spec)
            throws InterruptedException {
        spec.getAnnotationsBuilder().setName(name);
        spec.getReplicatedBuilder().setReplicas(replicas);
        spec.getUpdateBuilder().setParallelism(1).setOrder(order);
        ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
        if (!volume.isEmpty()) {
            container
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource(volume)
                    .setTarget("/data");
            Volume.Builder stored = Volume.newBuilder().setId(volume).setSearched(true);
            stored.getSpecBuilder()
                    .setRelocate(RelocatePolicy.COPY)
                    .getAnnotationsBuilder()
                    .setName(volume);
            stored.getSpecBuilder().getDriverBuilder().setName("local");
            store.write(tx -> tx.create(stored.build()));
        }
        store.write(
                tx -> tx.create(Service.newBuilder().setId(name).setSpec(spec).build()));
        advance(10);
    }

    /** Stores the plan, and returns its description. */
    List<String> start(String... nodes) throws InterruptedException {
        RebootPlanner planner = new RebootPlanner(store.view(), consensus.status(), queries);
        List<Reboot.Step> steps = planner.steps(Stream.of(nodes).map(this::node).toList(), false);
        Reboot.Plan plan = new Reboot.Plan("plan", steps, false, Duration.ofMinutes(3));
        swarm.update(tx -> tx.put(Reboot.TYPE, Reboot.NAME, Reboot.of(plan, loops.now())));
        return planner.describe(plan);
    }

    Reboot reboot() {
        return Reboot.stored(swarm.localView()).orElseThrow();
    }

    /** Returns the nodes that are ordered to reboot. */
    List<String> orders() {
        return swarm.localView().resources(RebootAgent.ORDER).stream()
                .map(Resource::name)
                .toList();
    }

    List<String> runningOn(String service) {
        return store.view().tasks().ofService(service).stream()
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .map(Task::getNodeId)
                .sorted()
                .toList();
    }

    boolean movesVolumes() {
        return store.view().volumes().all().stream().anyMatch(Volume::hasMove);
    }

    /** Each call of the controller uses a new instance, as after a change of the leader. */
    void advance(int seconds) throws InterruptedException {
        for (int i = 0; i < seconds; i++) {
            loops.advance(Duration.ofSeconds(1));
            store.write(tx -> tx.tasks().all().stream()
                    .filter(task -> VolumeUse.isLive(task) && NodeRules.isHealthy(node(task.getNodeId())))
                    .toList()
                    .forEach(task -> tx.update(run(task))));
            new RebootController(control.store(), queries, List.of()).reconcile(swarm);
        }
    }

    private Task run(Task task) {
        Task.Builder next = task.toBuilder();
        if (!VolumeUse.isActive(task)) {
            next.getStatusBuilder().setState(TaskState.SHUTDOWN);
        } else if (task.getDesiredState() == TaskState.RUNNING
                && task.getStatus().getState() != TaskState.RUNNING) {
            next.getStatusBuilder()
                    .setState(failing.contains(task.getNodeId()) ? TaskState.FAILED : TaskState.RUNNING)
                    .setErr(failing.contains(task.getNodeId()) ? "exit 1" : "")
                    .setAppliedAt(Times.timestamp(loops.now()))
                    .setRunningSince(Times.timestamp(loops.now()));
        }
        return next.build();
    }

    @Override
    public void close() {
        shutdown.forEach(Runnable::run);
    }
}
