package org.skep.simulation.manager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.osgi.service.component.ComponentConstants;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.channel.HttpSender;
import org.skep.alerts.controller.DeliveryController;
import org.skep.alerts.controller.EvaluationController;
import org.skep.alerts.controller.HeartbeatController;
import org.skep.allocator.Allocator;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.Topic;
import org.skep.control.plugin.PluginServices;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.server.cluster.PluginUpdateController;
import org.skep.control.server.network.NetworkReaper;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.volume.DataTableOperations;
import org.skep.control.server.volume.VolumeController;
import org.skep.control.testing.FakeConsensus;
import org.skep.dispatcher.LeaderDispatcher;
import org.skep.dispatcher.liveness.HostProbe;
import org.skep.image.updates.TagController;
import org.skep.image.updates.TagExtension;
import org.skep.ingress.PasswordController;
import org.skep.ingress.RouteController;
import org.skep.ingress.RouteExtension;
import org.skep.ingress.certificate.CertificateController;
import org.skep.ingress.dns.DnsChallenges;
import org.skep.ingress.dns.DnsCleanupController;
import org.skep.ingress.drain.DrainController;
import org.skep.ingress.drain.DrainOption;
import org.skep.ingress.release.CanarySplitController;
import org.skep.ingress.release.ClosedPortCheck;
import org.skep.ingress.release.ErrorRateCheck;
import org.skep.ingress.release.ReleaseOptions;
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
import org.skep.protocol.Ids;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.reboot.RebootController;
import org.skep.releases.AutoPromoter;
import org.skep.releases.CanaryOptions;
import org.skep.scheduler.Scheduler;
import org.skep.simulation.host.Host;
import org.skep.simulation.host.HostReboots;
import org.skep.simulation.host.HostRequests;
import org.skep.simulation.host.SimulatedOverlay;
import org.skep.simulation.time.SimulatedTime;
import org.skep.stacks.ReleaseReconciler;
import org.skep.stacks.StackOperations;
import org.skep.stacks.StacksFixture;
import org.skep.store.Transaction;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;
import org.skep.testkit.FakeNodeQueries;
import org.skep.volumes.backup.BackupReconciler;
import org.skep.volumes.backup.FailoverPredictor;
import org.skep.volumes.backup.FailoverReconciler;
import org.skep.volumes.backup.VolumeBackupOperations;
import org.skep.volumes.move.MoveController;
import org.skep.volumes.move.VolumeMoveOperations;
import org.skep.volumes.oldcopy.OldCopyOperations;

/** The real store, Control API, leader loops and controllers. The manager runs no tasks. */
public final class SimulatedManager implements AutoCloseable {

    static final SwarmMembership MEMBERSHIP = new SwarmMembership("manager", "cluster");

    /** The names of the loops, controllers and extensions that the leader runs. */
    public final Set<String> components = new HashSet<>();

    public final TestStore store;
    public final ServiceExtensions extensions;

    public final LocalControlFixture control;
    public final StackOperations stacks;
    final NodeQueries queries;

    private final ManualLoops loops;
    private final List<Host> hosts;
    private final HostRequests requests;
    private final SwarmContext context;
    private final PluginCommitter committer;
    private final List<Runnable> leaderShutdown = new ArrayList<>();

    public SimulatedManager(SimulatedTime time, List<Host> hosts, HostRequests requests, Consumer<Transaction> state) {
        this.hosts = hosts;
        loops = time.loops;
        store = new TestStore(loops.clock());
        store.write(state);
        this.requests = requests;

        PluginServices<ServiceExtension> plugins = new PluginServices<>(Duration.ofMinutes(1));
        extensions = new ServiceExtensions(plugins);
        control = new LocalControlFixture(
                MEMBERSHIP, store, new FakeConsensus(MEMBERSHIP.nodeId()), extensions, loops.clock());
        stacks = StacksFixture.install(control, extensions, loops.clock());
        control.methods().bindProvider(new VolumeMoveOperations(control.store()));
        control.methods().bindProvider(new OldCopyOperations(control.store(), control.volumes()));
        DataTableOperations dataTable = new DataTableOperations(control.store());
        dataTable.bindPredictor(new FailoverPredictor(loops.clock()));
        control.methods().bindProvider(dataTable);
        control.methods().bindProvider(new VolumeBackupOperations(control.store(), loops.clock()));
        control.drivers().bindNetwork(new SimulatedOverlay(), SimulatedOverlay.PROPERTIES);
        control.becomeLeader();
        control.broker(requests);

        context = new SwarmContext(control.store(), new PluginWatches(loops), tasks -> Map.of(), loops.clock());
        context.watches().setStore(Optional.of(store));
        committer = new PluginCommitter(
                control.store(),
                new ServiceWriter(new PlacementStrategyRegistry(), control.drivers(), loops.clock()),
                (owner, user, service, change) -> {});
        extend(plugins, "ingress", new RouteExtension(plugin("ingress"), bindings -> Set.of()));
        extend(plugins, "ingress", new DrainOption());
        extend(plugins, "ingress", new ReleaseOptions(plugin("ingress")));
        extend(plugins, "image-updates", new TagExtension(plugin("image-updates")));
        extend(plugins, "releases", new CanaryOptions());
        extend(plugins, "jobs", new ScheduleExtension(plugin("jobs"), new CronSchedules()));

        HostReboots reboots = new HostReboots(requests);
        queries = new FakeNodeQueries(node -> requests.findConnected(node).map(host -> reboots));
        plugin("reboot").watch(Set.of(Topic.RESOURCES, Topic.NODES), reboots::execute);
        electLeader();
    }

    private void extend(PluginServices<ServiceExtension> plugins, String bundle, ServiceExtension extension) {
        components.add(extension.getClass().getSimpleName());
        plugins.add(bundle, extension);
    }

    public PluginSwarm plugin(String bundle) {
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
        Lifecycle.call(control.rebalancing(), "bind", start(new Scheduler(store, loops, requests)));
        start(new VolumeController(store, loops, requests));
        start(new ReleaseReconciler(store, stacks, loops));
        start(new MoveController(store, loops, requests), ComponentConstants.DEACTIVATION_REASON_REFERENCE);
        start(new BackupReconciler(store, loops, requests), ComponentConstants.DEACTIVATION_REASON_REFERENCE);
        start(new FailoverReconciler(store, loops));
        start(new NetworkReaper(store, loops));
        start(new PluginUpdateController(store, loops));
        run("reboot", new RebootController(control.store(), queries, List.of(this::diagnose)));
        run("jobs", new ScheduleController(new CronSchedules()));
        run("releases", new AutoPromoter());
        NodeQueries noProxies = new FakeNodeQueries(node -> Optional.empty());
        Stream.of(
                        new RouteController(),
                        new PasswordController(),
                        new CertificateController(),
                        new DnsCleanupController(new DnsChallenges()),
                        new CanarySplitController(),
                        new DrainController(noProxies),
                        new ClosedPortCheck(noProxies, tasks -> Map.of()),
                        new ErrorRateCheck(noProxies, tasks -> Map.of()))
                .forEach(controller -> run("ingress", controller));
        Stream.of(
                        new EvaluationController(),
                        new DeliveryController(new Channels()),
                        new HeartbeatController(new HttpSender()))
                .forEach(controller -> run("alerts", controller));
        run("image-updates", new TagController(service -> "sha256:" + "0".repeat(64)));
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
        components.add(component.getClass().getSimpleName());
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
        components.add(controller.getClass().getSimpleName());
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
