package org.skep.simulation.manager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.ComponentConstants;
import org.skep.allocator.Allocator;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.Topic;
import org.skep.control.plugin.PluginServices;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.stack.ReleaseReconciler;
import org.skep.control.server.volume.VolumeController;
import org.skep.control.testing.FakeConsensus;
import org.skep.dispatcher.LeaderDispatcher;
import org.skep.dispatcher.liveness.HostProbe;
import org.skep.ingress.RouteController;
import org.skep.ingress.RouteExtension;
import org.skep.jobs.ScheduleController;
import org.skep.jobs.ScheduleExtension;
import org.skep.orchestrator.Orchestrator;
import org.skep.plugin.host.ControllerRunner;
import org.skep.plugin.host.CronSchedules;
import org.skep.plugin.host.LocalLeaderAccess;
import org.skep.plugin.host.PluginCommitter;
import org.skep.plugin.host.PluginSwarm;
import org.skep.plugin.host.PluginWatches;
import org.skep.plugin.host.SwarmContext;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.IngressNetwork;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.access.UserRole;
import org.skep.reboot.RebootController;
import org.skep.releases.AutoPromoter;
import org.skep.releases.CanaryOptions;
import org.skep.scheduler.Scheduler;
import org.skep.simulation.host.Host;
import org.skep.simulation.host.HostReboots;
import org.skep.simulation.host.HostRequests;
import org.skep.simulation.host.SimulatedOverlay;
import org.skep.simulation.time.SimulatedTime;
import org.skep.store.Transaction;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;
import org.skep.testkit.FakeNodeQueries;
import org.skep.volumes.move.MoveController;
import org.skep.volumes.move.VolumeMoveOperations;

/** The real store, Control API, leader loops and controllers. The manager runs no tasks. */
public final class SimulatedManager implements AutoCloseable {

    static final SwarmMembership MEMBERSHIP = new SwarmMembership("manager", "cluster");

    public final TestStore store;
    public final ServiceExtensions extensions;

    final LocalControlFixture control;
    final NodeQueries queries;

    private final ManualLoops loops;
    private final List<Host> hosts;
    private final HostRequests requests;
    private final SwarmContext context;
    private final PluginCommitter committer;
    private final List<Runnable> leaderShutdown = new ArrayList<>();

    public SimulatedManager(SimulatedTime time, List<Host> hosts) {
        this.hosts = hosts;
        loops = time.loops;
        store = new TestStore(loops.clock());
        store.write(SimulatedManager::createCluster);
        requests = new HostRequests(hosts);

        PluginServices<ServiceExtension> plugins = new PluginServices<>(Duration.ofMinutes(1));
        extensions = new ServiceExtensions(plugins);
        control = new LocalControlFixture(
                MEMBERSHIP, store, new FakeConsensus(MEMBERSHIP.nodeId()), extensions, loops.clock());
        control.methods().bindProvider(new VolumeMoveOperations(control.store()));
        control.drivers().bindNetwork(new SimulatedOverlay(), SimulatedOverlay.PROPERTIES);
        control.becomeLeader();
        control.broker(requests);

        context = new SwarmContext(control.store(), new PluginWatches(loops), tasks -> Map.of(), loops.clock());
        context.watches().setStore(Optional.of(store));
        committer = new PluginCommitter(
                control.store(),
                new ServiceWriter(new PlacementStrategyRegistry(), control.drivers(), loops.clock()),
                (owner, user, service, change) -> {});
        plugins.add("ingress", new RouteExtension(plugin("ingress"), bindings -> Set.of()));
        plugins.add("releases", new CanaryOptions());
        plugins.add("jobs", new ScheduleExtension(plugin("jobs"), new CronSchedules()));

        HostReboots reboots = new HostReboots(requests);
        queries = new FakeNodeQueries(node -> requests.findConnected(node).map(host -> reboots));
        plugin("reboot").watch(Set.of(Topic.RESOURCES, Topic.NODES), reboots::execute);
        electLeader();
    }

    private static void createCluster(Transaction tx) {
        Cluster.Builder cluster = Cluster.newBuilder()
                .setId(MEMBERSHIP.clusterId())
                .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                .setFeatureLevel(FeatureLevel.KNOWN);
        cluster.getAccessBuilder()
                .addUsersBuilder()
                .setId("1")
                .setName(Clients.ADMIN.user())
                .setRole(UserRole.USER_ROLE_ADMIN);
        cluster.getAccessBuilder()
                .addLimitedUsersBuilder()
                .setId("2")
                .setName(Clients.LIMITED.user())
                .setRole(UserRole.USER_ROLE_OPERATOR)
                .addStacks("app");
        tx.create(cluster.build());
        tx.create(IngressNetwork.create());
    }

    PluginSwarm plugin(String bundle) {
        return new PluginSwarm(bundle, context, new LocalLeaderAccess(control.store(), committer::commit, () -> {}));
    }

    /** Gives the host a new node, as {@code swarm join} does. */
    public void join(Host host) {
        host.nodeId = Ids.random();
        store.write(tx -> tx.create(Node.newBuilder()
                .setId(host.nodeId)
                .setSpec(NodeSpec.newBuilder().setMembership(NodeSpec.Membership.ACCEPTED))
                .build()));
        host.startDaemon();
    }

    /** Replaces all components of the leader, which lose everything that is not in the store. */
    public void electLeader() {
        stopLeader();
        HostProbe probe = endpoint -> CompletableFuture.completedStage(true);
        LeaderDispatcher dispatcher =
                start(Lifecycle.create(LeaderDispatcher.class, store, loops, MEMBERSHIP, Optional.of(probe)));
        start(new Orchestrator(store, loops, requests));
        start(new Allocator(store, loops));
        Lifecycle.call(control.rebalancing(), "bind", start(new Scheduler(store, loops)));
        start(new VolumeController(store, loops, requests));
        start(new ReleaseReconciler(store, control.stacks(), loops));
        start(new MoveController(store, loops, requests), ComponentConstants.DEACTIVATION_REASON_REFERENCE);
        run("reboot", new RebootController(control.store(), queries, List.of(this::diagnose)));
        run("jobs", new ScheduleController(new CronSchedules()));
        run("releases", new AutoPromoter());
        run("ingress", new RouteController());
        hosts.forEach(host -> host.setLeader(Optional.of(dispatcher)));
    }

    private SortedMap<String, String> diagnose() {
        SortedMap<String, String> errors = new TreeMap<>();
        hosts.stream()
                .filter(host -> host.networkBroken)
                .forEach(host -> errors.put(host.name, host.name + " drops overlay traffic"));
        return errors;
    }

    private <T> T start(T component, Object... closeArguments) {
        Lifecycle.call(component, "start");
        leaderShutdown.add(() -> Lifecycle.call(component, "close", closeArguments));
        return component;
    }

    private void run(String bundle, Controller controller) {
        ControllerRunner runner = new ControllerRunner(
                bundle,
                controller,
                context,
                committer::commit,
                loops.open("controller"),
                loops.open("watchdog"),
                loops);
        runner.start(store);
        leaderShutdown.add(runner::close);
    }

    private void stopLeader() {
        leaderShutdown.forEach(Runnable::run);
        leaderShutdown.clear();
    }

    @Override
    public void close() {
        stopLeader();
        store.close();
    }
}
