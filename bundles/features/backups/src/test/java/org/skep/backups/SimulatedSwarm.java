package org.skep.backups;

import com.google.protobuf.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.osgi.service.component.ComponentConstants;
import org.skep.allocator.Allocator;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ServiceExtension;
import org.skep.backup.file.Backup;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.restore.ExistingDataController;
import org.skep.backups.restore.RestoreController;
import org.skep.backups.restore.RestoredState;
import org.skep.backups.restore.StartedServicesController;
import org.skep.backups.restore.UnfinishedUpdates;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;
import org.skep.control.plugin.PluginServices;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.volume.BackupTargets;
import org.skep.control.server.volume.VolumeController;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.testing.FakeConsensus;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.daemon.Endpoint;
import org.skep.node.join.RestoredClusterState;
import org.skep.node.state.AddressConfig;
import org.skep.node.state.NodeRecord;
import org.skep.orchestrator.Orchestrator;
import org.skep.plugin.host.ControllerRunner;
import org.skep.plugin.host.LocalLeaderAccess;
import org.skep.plugin.host.PluginCommitter;
import org.skep.plugin.host.PluginSwarm;
import org.skep.plugin.host.PluginWatches;
import org.skep.plugin.host.SwarmContext;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackSpec;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.rules.volume.VolumeUse;
import org.skep.scheduler.Scheduler;
import org.skep.stacks.BackupOperations;
import org.skep.stacks.ReleaseReconciler;
import org.skep.stacks.StackOperations;
import org.skep.store.View;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;
import org.skep.volumes.backup.BackupReconciler;
import org.skep.volumes.backup.VolumeBackupOperations;

/**
 * The leader's real loops and operations, with this bundle's restore controllers, on {@link SimulatedAgents}. Unlike
 * the test kit's swarm, this swarm exposes its store and can start from a backup. Only the test advances the clock.
 */
public final class SimulatedSwarm implements AutoCloseable {

    public static final String TARGET = "offsite";
    public static final String STACK = "app";

    private static final String BUNDLE = "org.skep.backups";
    private static final String CLUSTER = "cluster";
    private static final Requester USER = Requester.newBuilder().setUser("test").build();

    /** Some operations read the system clock, which must be behind the simulated clock on every day. */
    private static final Instant START = Instant.parse("2100-01-01T00:00:00Z");

    /** How far the clock of each manager is ahead. The leadership passes from one manager to the next. */
    private static final List<Duration> CLOCK_ERRORS =
            List.of(Duration.ZERO, Duration.ofMinutes(-5), Duration.ofSeconds(20));

    private final ManualLoops loops = new ManualLoops();
    private int leader;
    public final TestStore store = new TestStore(loops.clock());
    public final PluginServices<ServiceExtension> serviceExtensions = new PluginServices<>(Duration.ofMinutes(1));
    public final ServiceExtensions extensions = new ServiceExtensions(serviceExtensions);
    public final LocalControlFixture fixture = new LocalControlFixture(
            new SwarmMembership("manager", CLUSTER), store, new FakeConsensus("manager"), extensions, loops.clock());
    private final ManagerDriverRegistry drivers = fixture.drivers();
    private final PlacementStrategyRegistry strategies = new PlacementStrategyRegistry();
    private final List<Runnable> leaderShutdown = new ArrayList<>();

    public final SimulatedAgents agents = new SimulatedAgents();
    public final ManagerStore manager = fixture.store();
    public final ServiceOperations services = ServiceOperations.withClock(manager, strategies, drivers, loops.clock());
    public final VolumeOperations volumes = new VolumeOperations(manager, drivers);
    public final VolumeBackupOperations volumeBackups = new VolumeBackupOperations(manager, loops.clock());
    private final NetworkOperations networks = new NetworkOperations(manager, drivers);
    public final StackOperations stacks = new StackOperations(
            manager, networks, volumes, new ServiceWriter(strategies, drivers, loops.clock()), extensions);
    public final BackupOperations backups = new BackupOperations(manager, stacks);

    private final SwarmContext context =
            new SwarmContext(manager, new PluginWatches(loops), tasks -> Map.of(), loops.clock());
    private final PluginCommitter committer = new PluginCommitter(
            manager,
            new ServiceWriter(
                    strategies, new RoutingMeshValidator(drivers), new VolumeMountValidator(drivers), loops.clock()),
            (owner, user, service, change) -> {});
    public final PluginSwarm plugin = plugin(BUNDLE);

    /** While set, the restores of volumes stay queued. */
    public boolean holdRestores;

    private SimulatedSwarm(Instant start, List<Message> objects) {
        loops.stall(Duration.between(now(), start));
        store.write(tx -> objects.forEach(tx::create));
        List.of(volumeBackups, stacks, backups).forEach(fixture.methods()::bindProvider);
        fixture.becomeLeader();
        fixture.broker(agents);
        context.watches().setStore(Optional.of(store));
        startLeader();
    }

    /** Returns a swarm that has a backup target and no nodes. */
    public static SimulatedSwarm create() {
        Cluster cluster = Cluster.newBuilder()
                .setId(CLUSTER)
                .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build();
        Secret.Builder target = Secret.newBuilder().setId("target").setInternal(true);
        target.getSpecBuilder().getAnnotationsBuilder().setName(BackupTargets.secretName(TARGET));
        return new SimulatedSwarm(START, List.of(cluster, target.build()));
    }

    /** Records a backup as {@code swarm backup --target} does, and returns the backup. */
    public BackupContent backUp() throws InterruptedException {
        for (Volume volume : new DataInventory(view()).included()) {
            String name = Names.of(volume);
            String snapshot = agents.save(VolumeLocations.current(volume).get(0).getNodeId(), name, "run");
            SavedVolume saved = new SavedVolume(
                    TARGET,
                    volume.getId(),
                    name,
                    "run",
                    snapshot,
                    "",
                    now(),
                    100,
                    volume.getSpec().getBackup().getMode() == VolumeBackupPolicy.Mode.LIVE);
            plugin.update(tx -> tx.put(SavedVolume.TYPE, saved.key(), saved));
        }
        plugin.update(tx -> tx.put(SavedState.TYPE, TARGET, new SavedState(TARGET, "/backups", now(), 0)));
        return new BackupContent("0123abcd", new Backup(now(), "manager", "", view()));
    }

    /** Backs up and closes this swarm. Returns the swarm that {@code swarm restore} creates, without any node. */
    public SimulatedSwarm rebuild(int minNodes, boolean rehearsal) throws InterruptedException {
        return rebuild(backUp(), minNodes, rehearsal);
    }

    public SimulatedSwarm rebuild(BackupContent backup, int minNodes, boolean rehearsal) {
        Backup state = new RestoredState(new UnfinishedUpdates(backup).rollBack())
                .forNewHosts(StoredBackupTarget.getDefaultInstance(), "manager", minNodes, rehearsal, now());
        close();
        NodeRecord self = NodeRecord.creating(
                "manager", CLUSTER, new AddressConfig("", new Endpoint("127.0.0.1", 2377), "", "", false));
        List<Message> objects =
                new RestoredClusterState(self, "manager", state, Certificate.getDefaultInstance()).objects();
        SimulatedSwarm restored = new SimulatedSwarm(
                now(),
                objects.stream().filter(object -> !(object instanceof Node)).toList());
        restored.agents.snapshots.addAll(agents.snapshots);
        return restored;
    }

    private void startLeader() {
        Orchestrator orchestrator = new Orchestrator(store, loops, agents);
        Allocator allocator = new Allocator(store, loops);
        Scheduler scheduler = new Scheduler(store, loops, agents);
        VolumeController data = new VolumeController(store, loops, agents);
        ReleaseReconciler releases = new ReleaseReconciler(store, stacks, loops);
        orchestrator.start();
        allocator.start();
        scheduler.start();
        data.start();
        releases.start();
        leaderShutdown.addAll(
                List.of(orchestrator::close, allocator::close, scheduler::close, data::close, releases::close));

        FakeLeader api = new FakeLeader()
                .on(
                        ControlGrpc.getRestoreVolumeMethod(),
                        call -> volumeBackups.restore(call.getReference(), call.getSelection()));
        start(new RestoreController(manager, new StubControl(api), agents.queries()));
        start(new ExistingDataController(manager, agents.queries()));
        start(new StartedServicesController(manager));
    }

    public PluginSwarm plugin(String bundle) {
        return new PluginSwarm(bundle, context, new LocalLeaderAccess(manager, committer::commit, () -> {}));
    }

    public void start(Controller controller) {
        start(BUNDLE, controller);
    }

    /** Runs a controller until the next change of the leader. */
    public void start(String bundle, Controller controller) {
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

    public void changeLeader() {
        leaderShutdown.forEach(Runnable::run);
        leaderShutdown.clear();
        Duration before = CLOCK_ERRORS.get(leader);
        leader = (leader + 1) % CLOCK_ERRORS.size();
        loops.setBack(before.minus(CLOCK_ERRORS.get(leader)));
        startLeader();
    }

    /** Adds a ready node, and returns its ID. */
    public String join(String hostname) throws InterruptedException {
        Node.Builder node = Node.newBuilder().setId(Ids.random());
        node.getSpecBuilder().setMembership(NodeSpec.Membership.ACCEPTED);
        node.getStatusBuilder().setState(NodeStatus.State.READY);
        node.getDescriptionBuilder().setHostname(hostname).setGivesFiles(true).setFeatureLevel(FeatureLevel.KNOWN);
        store.write(tx -> tx.create(node.build()));
        settle();
        return node.getId();
    }

    public void changeNode(String id, Consumer<Node.Builder> change) {
        Node.Builder node = view().nodes().get(id).orElseThrow().toBuilder();
        change.accept(node);
        store.write(tx -> tx.update(node.build()));
    }

    /** Deploys the services and their volumes as the stack {@link #STACK}. */
    public void deploy(ServiceSpec.Builder... members) throws InterruptedException {
        StackSpec.Builder stack = StackSpec.newBuilder();
        for (ServiceSpec.Builder member : members) {
            stack.addServices(member);
            VolumeUse.mounts(member.getTask()).stream()
                    .filter(mount -> !VolumeUse.isTemplate(mount))
                    .forEach(mount ->
                            stack.addVolumesBuilder().setAnnotations(SampleServices.inStack(mount.getSource())));
        }
        stacks.deploy(new StackOperations.DeployRequest(STACK, stack.build(), false, USER), false);
        settle();
    }

    public void update(String name, Consumer<ServiceSpec.Builder> change) throws InterruptedException {
        Service service = services.get(name);
        ServiceSpec.Builder spec = service.getSpec().toBuilder();
        change.accept(spec);
        services.update(service.getId(), service.getMeta().getVersion().getIndex(), spec.build(), USER);
        settle();
    }

    /** Advances the clock past all monitoring periods and quick retries. */
    public void settle() throws InterruptedException {
        advance(Duration.ofMinutes(1));
    }

    /** Advances the clock in steps of one second, after each of which the agents do their work. */
    public void advance(Duration duration) throws InterruptedException {
        Instant end = now().plus(duration);
        while (now().isBefore(end)) {
            loops.advance(Duration.ofSeconds(1));
            store.write(tx -> agents.runTasks(tx, now()));
            if (!holdRestores && !queuedRestores().isEmpty()) {
                runVolumeOperations();
            }
        }
    }

    /** Each due backup or restore has its own thread. The clock stands still until these threads have ended. */
    public void runVolumeOperations() throws InterruptedException {
        BackupReconciler reconciler = new BackupReconciler(store, loops, agents);
        reconciler.start();
        loops.settle();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("skep-volume-")) {
                thread.join();
            }
        }
        reconciler.close(ComponentConstants.DEACTIVATION_REASON_REFERENCE);
    }

    /** Returns the ID of the destination node for each queued restore. */
    public List<String> queuedRestores() {
        return view().volumes().all().stream()
                .flatMap(volume -> volume.getBackup().getRunsList().stream())
                .filter(run -> run.hasRestore() && !run.hasFinishedAt())
                .map(run -> run.getRestore().getNode())
                .toList();
    }

    public Instant now() {
        return loops.now();
    }

    public View view() {
        return store.view();
    }

    public Stream<Task> tasks(String service) {
        return view().tasks().ofService(services.get(service).getId()).stream();
    }

    public Stream<Task> runningTasks(String service) {
        return tasks(service).filter(task -> task.getStatus().getState() == TaskState.RUNNING);
    }

    public List<String> runningImages(String service) {
        return runningTasks(service)
                .map(task -> task.getSpec().getContainer().getImage())
                .toList();
    }

    /** Returns the content of each running task's volume at the start of the task. */
    public List<String> runningData(String service) {
        return runningTasks(service).map(agents::dataAtStart).toList();
    }

    public LossReport lossReport() {
        return new LossReport(view(), plugin.localView());
    }

    @Override
    public void close() {
        leaderShutdown.forEach(Runnable::run);
        plugin.close();
        store.close();
    }
}
