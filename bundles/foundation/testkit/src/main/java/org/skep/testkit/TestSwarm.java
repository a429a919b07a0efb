package org.skep.testkit;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.skep.allocator.Allocator;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmMembership;
import org.skep.api.schedule.Schedules;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Settings;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.secret.ContentOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.stack.ReleaseReconciler;
import org.skep.control.server.stack.StackOperations;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.orchestrator.Orchestrator;
import org.skep.plugin.host.ControllerRunner;
import org.skep.plugin.host.CronSchedules;
import org.skep.plugin.host.ExtensionRegistry;
import org.skep.plugin.host.LocalLeaderAccess;
import org.skep.plugin.host.PluginCommitter;
import org.skep.plugin.host.PluginSettings;
import org.skep.plugin.host.PluginSwarm;
import org.skep.plugin.host.PluginWatches;
import org.skep.plugin.host.SwarmContext;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackSpec;
import org.skep.scheduler.Scheduler;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.Kind;
import org.skep.store.Proposer;
import org.skep.store.Revisions;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/**
 * An in-memory swarm for the tests of one plug-in. It runs Skep's own store, transactions, controller runner,
 * orchestrator and scheduler on the test's thread, with a clock that only the test advances.
 *
 * <p>The swarm starts at 2030-01-01T00:00:00Z with one ready manager, {@code manager1}. Nodes have no agents, so tasks
 * start and end only through {@link #runTasks} and {@link #exitTask}. Each method that changes the swarm ends with
 * {@link #settle}. After a write through {@link #swarm}, call {@code settle} yourself. Not thread-safe.
 */
public final class TestSwarm implements AutoCloseable {

    private static final String OWNER = "org.example.plugin";
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Requester USER = Requester.newBuilder().setUser("test").build();
    private static final int MAX_ROUNDS = 1_000;

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private final String managerId = Ids.random();
    private final TestConsensus consensus = new TestConsensus(managerId);
    private final ManagerStore manager = new ManagerStore();
    private final TestNodes nodes = new TestNodes(store, loops.clock());
    private final ServiceOperations services;
    private final StackOperations stacks;
    private final PluginCommitter committer;
    private final SwarmContext context;
    private final PluginSwarm swarm;

    /** Marks this manager as writable for {@link ManagerStore}. The store has its own log. */
    private final Proposer leadership = entry -> {
        throw new UnsupportedOperationException();
    };

    private final Map<Controller, ControllerRunner> runners = new LinkedHashMap<>();
    private final List<Runnable> leaderShutdown = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();

    /** Present if the next commit must fail; true if that commit is applied. */
    private Optional<Boolean> nextCommitApplied = Optional.empty();

    /** An event that the plug-in has added with {@link SwarmTransaction#event}. */
    public record Event(String action, String name, Map<String, String> attributes) {}

    public TestSwarm() {
        loops.stall(Duration.between(loops.now(), START));
        String clusterId = Ids.random();
        store.write(tx -> tx.create(Cluster.newBuilder()
                .setId(clusterId)
                .setSpec(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()))
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build()));
        nodes.add(managerId, "manager1", NodeRole.NODE_ROLE_MANAGER);
        store.watch(Set.of(Kind.PLUGIN_RESOURCE), this::recordEvents);
        manager.bindMembership(new SwarmMembership(managerId, clusterId));
        manager.bindStore(store);
        manager.bindConsensus(consensus);

        PlacementStrategyRegistry strategies = new PlacementStrategyRegistry();
        ManagerDriverRegistry drivers = new ManagerDriverRegistry();
        services = ServiceOperations.withClock(manager, strategies, drivers, loops.clock());
        stacks = new StackOperations(
                manager,
                new NetworkOperations(manager, drivers),
                new VolumeOperations(manager, drivers),
                strategies,
                drivers);
        committer = new PluginCommitter(
                manager,
                new ServiceWriter(
                        strategies,
                        new RoutingMeshValidator(drivers),
                        new VolumeMountValidator(drivers),
                        loops.clock()),
                (plugin, user, service, change) -> {});
        context = new SwarmContext(manager, new PluginWatches(loops), nodes::usage, loops.clock());
        context.watches().setStore(Optional.of(store));
        swarm = new PluginSwarm(OWNER, context, new LocalLeaderAccess(manager, this::commit, () -> {}));
        electLeader();
    }

    private void recordEvents(Changes changes) {
        for (Change change : changes.changes()) {
            if (change.after() instanceof PluginResource resource) {
                resource.getEventsList()
                        .forEach(event -> events.add(
                                new Event(event.getAction(), event.getName(), Map.copyOf(event.getAttributesMap()))));
            }
        }
    }

    private void commit(PluginTransaction transaction, Runnable precondition) {
        Optional<Boolean> applied = nextCommitApplied;
        nextCommitApplied = Optional.empty();
        if (applied.orElse(true)) {
            committer.commit(transaction, precondition);
        }
        if (applied.isPresent()) {
            throw SkepException.state(
                    ErrorCodes.OUTCOME_UNKNOWN,
                    "leadership was lost before the change was committed; the result is unknown",
                    "");
        }
    }

    /** Returns the plug-in's {@link Swarm} service, for its commands and extensions. */
    public Swarm swarm() {
        return swarm;
    }

    /** Returns the current state. Also works without a leader. */
    public SwarmView view() {
        return swarm.localView();
    }

    public Schedules schedules() {
        return new CronSchedules();
    }

    /** Registers a controller. */
    public void start(Controller controller) {
        if (runners.containsKey(controller)) {
            throw new IllegalStateException("the controller has already been started");
        }
        ControllerRunner runner = new ControllerRunner(
                OWNER,
                new ObservedController(controller, failures),
                context,
                this::commit,
                loops.open("controller"),
                loops.open("watchdog"),
                loops);
        runners.put(controller, runner);
        if (hasLeader()) {
            runner.start(store);
        }
        settle();
    }

    /** Unregisters a controller, as when its plug-in stops. */
    public void stop(Controller controller) {
        ControllerRunner runner = runners.remove(controller);
        if (runner == null) {
            throw new IllegalStateException("the controller has not been started");
        }
        runner.close();
        settle();
    }

    /** Returns everything that controllers have thrown, oldest first. */
    public List<Throwable> failures() {
        return List.copyOf(failures);
    }

    public Instant now() {
        return loops.now();
    }

    /**
     * Runs all loops until they are idle. Advances the clock by the 100 ms between two calls of a controller, as often
     * as necessary.
     *
     * @throws AssertionError if a controller keeps causing changes
     */
    public void settle() {
        loops.settle();
        for (int round = 0; runners.values().stream().anyMatch(ControllerRunner::hasPendingChange); round++) {
            if (round == MAX_ROUNDS) {
                throw new AssertionError("a controller still causes changes after " + MAX_ROUNDS + " calls");
            }
            loops.advance(ControllerRunner.MIN_INTERVAL);
        }
    }

    /** Advances the clock, and runs each timer at its due time. */
    public void advance(Duration duration) {
        loops.advance(duration);
        settle();
    }

    /** Sets the clock back. As on a real host, running timers are not affected. */
    public void setClockBack(Duration duration) {
        loops.setBack(duration);
        settle();
    }

    private boolean hasLeader() {
        return consensus.status().leads();
    }

    /** Stops the controllers. Until {@link #electLeader}, writes and {@link Swarm#view} fail with {@code NO_LEADER}. */
    public void loseLeader() {
        consensus.setLeading(false);
        manager.unbindProposer(leadership);
        store.loseLeadership();
        runners.values().forEach(ControllerRunner::stop);
        leaderShutdown.forEach(Runnable::run);
        leaderShutdown.clear();
        settle();
    }

    /**
     * Starts the controllers again, with a call of {@link Controller#start}. Does nothing if the swarm has a leader.
     */
    public void electLeader() {
        if (hasLeader()) {
            return;
        }
        consensus.setLeading(true);
        store.gainLeadership();
        manager.bindProposer(leadership);
        Orchestrator orchestrator = new Orchestrator(store, loops);
        Allocator allocator = new Allocator(store, loops);
        Scheduler scheduler = new Scheduler(store, loops);
        orchestrator.start();
        allocator.start();
        scheduler.start();
        ReleaseReconciler releases = new ReleaseReconciler(store, stacks, loops);
        releases.start();
        leaderShutdown.addAll(List.of(orchestrator::close, allocator::close, scheduler::close, releases::close));
        runners.values().forEach(runner -> runner.start(store));
        settle();
    }

    public void changeLeader() {
        loseLeader();
        electLeader();
    }

    /**
     * Makes the plug-in's next commit fail with {@code OUTCOME_UNKNOWN}.
     *
     * @param applied whether the transaction is written nevertheless
     */
    public void failNextCommit(boolean applied) {
        nextCommitApplied = Optional.of(applied);
    }

    /**
     * Creates a service, or updates the service that has the same name. Calls no {@link ServiceExtension}.
     *
     * @return the ID of the service
     */
    public String deploy(TestService service) {
        ServiceSpec spec = service.spec();
        Service stored = store.view()
                .services()
                .named(spec.getAnnotations().getName())
                .map(old ->
                        services.update(old.getId(), old.getMeta().getVersion().getIndex(), spec, USER))
                .orElseGet(() -> services.create(spec, USER));
        settle();
        return stored.getId();
    }

    /** Rolls a service back, as {@code service rollback} does. */
    public void rollBack(String name) {
        Service service = services.get(name);
        services.rollback(service.getId(), service.getMeta().getVersion().getIndex(), OptionalLong.empty(), USER);
        settle();
    }

    /** Returns the images of the service's tasks that are running and not stopping, sorted. */
    public List<String> runningImages(String name) {
        return store.view().tasks().ofService(services.get(name).getId()).stream()
                .filter(task -> task.getDesiredState() == TaskState.RUNNING
                        && task.getStatus().getState() == TaskState.RUNNING)
                .map(task -> task.getSpec().getContainer().getImage())
                .sorted()
                .toList();
    }

    /** Adds a release that has just ended to the history of a stack. Changes no service. */
    public void recordRelease(String stack, ReleaseInfo.Result result) {
        StackRelease.Builder release = StackRelease.newBuilder()
                .setResult(StackRelease.Result.valueOf(result.name()))
                .setFinishedAt(Times.timestamp(now()));
        store.write(tx ->
                Revisions.record(tx, stack, Revision.newBuilder().setBy(USER).setRelease(release)));
        settle();
    }

    /**
     * Deploys a stack with {@code --prune} and {@code --rollback-on-failure}.
     *
     * @param commit the Git commit for the history
     */
    public void deployStack(String name, String commit, TestService... members) {
        StackSpec.Builder spec = StackSpec.newBuilder().setRollbackOnFailure(true);
        for (TestService member : members) {
            spec.addServices(member.label(Stacks.LABEL, name).spec());
        }
        stacks.deploy(new StackOperations.DeployRequest(name, spec.build(), true, USER, 0, commit), false);
        settle();
    }

    public void rollBackStack(String name) {
        stacks.rollback(name, 0, USER, false);
        settle();
    }

    public void removeStack(String name) {
        stacks.remove(name);
        settle();
    }

    public void removeService(String name) {
        services.remove(name);
        settle();
    }

    /** Creates a secret, or adds a version to the secret that has the name. */
    public void setSecret(String name, String text) {
        ContentOperations<Secret, SecretSpec> secrets = ContentOperations.secrets(manager);
        ByteString data = ByteString.copyFromUtf8(text);
        if (store.view().secrets().named(name).isEmpty()) {
            SecretSpec.Builder spec = SecretSpec.newBuilder().setData(data);
            spec.getAnnotationsBuilder().setName(name);
            secrets.create(spec.build());
        } else {
            secrets.update(UpdateContentRequest.newBuilder()
                    .setId(name)
                    .setAfter(secrets.history(name).get(0).getNumber())
                    .setData(data)
                    .setBy(USER)
                    .build());
        }
        settle();
    }

    /** Adds a ready worker, and returns its ID. */
    public String addNode(String hostname) {
        String id = Ids.random();
        nodes.add(id, hostname, NodeRole.NODE_ROLE_WORKER);
        settle();
        return id;
    }

    public void setNodeDown(String nodeId, boolean down) {
        nodes.change(nodeId, node -> node.getStatusBuilder()
                .setState(down ? NodeStatus.State.DOWN : NodeStatus.State.READY));
        settle();
    }

    /** Sets {@link org.skep.api.swarm.NodeInfo#featureLevel}, as if the node ran another version of Skep. */
    public void setFeatureLevel(String nodeId, int level) {
        nodes.change(nodeId, node -> node.getDescriptionBuilder().setFeatureLevel(level));
        settle();
    }

    public void setDiskUsed(String nodeId, int percent) {
        nodes.change(nodeId, node -> node.getDescriptionBuilder().setDiskUsedPercent(percent));
        settle();
    }

    /** Sets the heap size of {@code manager1}. The manager's capacity is three quarters of the heap above 48 MiB. */
    public void setManagerHeap(long bytes) {
        nodes.change(managerId, node -> node.getDescriptionBuilder().setHeapBytes(bytes));
        settle();
    }

    /** Sets the counts of {@link SwarmView#managers}. Adds no nodes, and does not end the leadership. */
    public void setManagers(int voters, int reachable) {
        consensus.setMembers(voters, reachable);
        settle();
    }

    /**
     * Starts the service's assigned tasks that should run, and ends its stopping tasks, except on nodes that are down.
     */
    public void runTasks(String serviceName) {
        String id = ServiceOperations.find(store.view(), serviceName).getId();
        do {
            settle();
        } while (nodes.advanceTasks(id));
    }

    /** Ends an assigned task: as {@code COMPLETE} for the exit code 0, and otherwise as {@code FAILED}. */
    public void exitTask(String taskId, int exitCode) {
        nodes.exitTask(taskId, exitCode);
        settle();
    }

    /** Sets how many CPUs a task uses from now on. {@link Swarm#usage} reports only running tasks that have a value. */
    public void setCpu(String taskId, double cpus) {
        nodes.setCpu(taskId, cpus);
        settle();
    }

    /** Changes a setting as {@code plugin set} does, but does not call {@link Settings#validate}. */
    public void set(Setting setting, String value) {
        ExtensionRegistry registry = new ExtensionRegistry();
        registry.addSettings(setting, OWNER, () -> List.of(setting));
        new PluginSettings(OWNER, registry).change(manager, Map.of(setting.name(), value), List.of());
        settle();
    }

    /** Returns the plug-in's events, oldest first. */
    public List<Event> events() {
        return List.copyOf(events);
    }

    @Override
    public void close() {
        runners.values().forEach(ControllerRunner::close);
        leaderShutdown.forEach(Runnable::run);
        swarm.close();
        store.close();
    }
}
