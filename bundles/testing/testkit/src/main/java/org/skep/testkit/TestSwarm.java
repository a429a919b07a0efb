package org.skep.testkit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.schedule.Schedules;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Settings;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.control.server.service.ServiceOperations;
import org.skep.plugin.host.ControllerRunner;
import org.skep.plugin.host.CronSchedules;
import org.skep.plugin.host.ExtensionRegistry;
import org.skep.plugin.host.LocalLeaderAccess;
import org.skep.plugin.host.PluginSettings;
import org.skep.plugin.host.PluginSwarm;
import org.skep.plugin.host.PluginWatches;
import org.skep.plugin.host.SwarmContext;
import org.skep.protocol.Ids;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.TaskState;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.volume.SwarmRestoreMode;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.Kind;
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
    private static final int MAX_ROUNDS = 1_000;

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private final TestNodes nodes = new TestNodes(store, loops.clock());
    private final TestManager manager;
    private final TestDeployer deployer;
    private final SwarmContext context;
    private final PluginSwarm swarm;

    private final Map<Controller, ControllerRunner> runners = new LinkedHashMap<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();

    /** An event that the plug-in has added with {@link SwarmTransaction#event}. */
    public record Event(String action, String name, Map<String, String> attributes) {}

    public TestSwarm() {
        loops.stall(Duration.between(loops.now(), START));
        manager = new TestManager(store, loops, nodes);
        deployer = new TestDeployer(store, loops.clock(), manager);
        store.watch(Set.of(Kind.PLUGIN_RESOURCE), this::recordEvents);
        context = new SwarmContext(manager.managerStore(), new PluginWatches(loops), nodes::usage, loops.clock());
        context.watches().setStore(Optional.of(store));
        swarm = new PluginSwarm(
                OWNER, context, new LocalLeaderAccess(manager.managerStore(), manager::commit, () -> {}));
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
                manager::commit,
                loops.open("controller"),
                loops.open("watchdog"),
                loops);
        runners.put(controller, runner);
        if (manager.isLeader()) {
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

    /** Stops the controllers. Until {@link #electLeader}, writes and {@link Swarm#view} fail with {@code NO_LEADER}. */
    public void loseLeader() {
        manager.loseLeadership();
        runners.values().forEach(ControllerRunner::stop);
        settle();
    }

    /**
     * Starts the controllers again, with a call of {@link Controller#start}. Does nothing if the swarm has a leader.
     */
    public void electLeader() {
        if (manager.isLeader()) {
            return;
        }
        manager.gainLeadership();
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
        manager.failNextCommit(applied);
    }

    /**
     * Creates a service, or updates the service that has the same name. Calls no {@link ServiceExtension}.
     *
     * @return the ID of the service
     */
    public String deploy(TestService service) {
        String id = deployer.deploy(service);
        settle();
        return id;
    }

    /** Rolls a service back, as {@code service rollback} does. */
    public void rollBack(String name) {
        deployer.rollBack(name);
        settle();
    }

    /** Returns the images of the service's tasks that are running and not stopping, sorted. */
    public List<String> runningImages(String name) {
        return store.view().tasks().ofService(manager.services().get(name).getId()).stream()
                .filter(task -> task.getDesiredState() == TaskState.RUNNING
                        && task.getStatus().getState() == TaskState.RUNNING)
                .map(task -> task.getSpec().getContainer().getImage())
                .sorted()
                .toList();
    }

    /** Adds a release that has just ended to the history of a stack. Changes no service. */
    public void recordRelease(String stack, ReleaseInfo.Result result) {
        deployer.recordRelease(stack, result);
        settle();
    }

    /**
     * Deploys a stack with {@code --prune} and {@code --rollback-on-failure}.
     *
     * @param commit the Git commit for the history
     */
    public void deployStack(String name, String commit, TestService... members) {
        deployer.deployStack(name, commit, members);
        settle();
    }

    public void rollBackStack(String name) {
        deployer.rollBackStack(name);
        settle();
    }

    public void removeStack(String name) {
        manager.stacks().remove(name);
        settle();
    }

    public void removeService(String name) {
        manager.services().remove(name);
        settle();
    }

    /** Stops a running service or starts a stopped service, as {@code service stop} and {@code service start} do. */
    public void setStopped(String name, boolean stopped) {
        deployer.setStopped(name, stopped);
        settle();
    }

    /** Lets a node report the anonymous volume of a removed service. */
    public void addOldCopy(String nodeId, String service) {
        nodes.change(
                nodeId,
                node -> node.getDescriptionBuilder()
                        .addKeptVolumesBuilder()
                        .setName(service)
                        .setService(service)
                        .setServiceId(service));
        settle();
    }

    /** Creates a secret, or adds a version to the secret that has the name. */
    public void setSecret(String name, String text) {
        deployer.setSecret(name, text);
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
        nodes.change(
                nodeId,
                node -> node.getStatusBuilder().setState(down ? NodeStatus.State.DOWN : NodeStatus.State.READY));
        settle();
    }

    /** Sets {@link org.skep.api.swarm.NodeInfo#featureLevel}, as if the node ran another version of Skep. */
    public void setFeatureLevel(String nodeId, int level) {
        nodes.change(nodeId, node -> node.getDescriptionBuilder().setFeatureLevel(level));
        settle();
    }

    public void setRestoreMode(RestoreMode mode) {
        SwarmRestoreMode stored =
                mode == RestoreMode.NONE ? SwarmRestoreMode.NOT_RESTORING : SwarmRestoreMode.valueOf(mode.name());
        store.write(tx -> tx.update(
                tx.cluster().orElseThrow().toBuilder().setRestoreMode(stored).build()));
        settle();
    }

    /** Sets {@link org.skep.api.swarm.NodeInfo#problem}. An empty string makes the node healthy. */
    public void setNodeProblem(String nodeId, String problem) {
        nodes.change(nodeId, node -> node.getDescriptionBuilder().setProblem(problem));
        settle();
    }

    public void setDiskUsed(String nodeId, int percent) {
        nodes.change(nodeId, node -> node.getDescriptionBuilder().setDiskUsedPercent(percent));
        settle();
    }

    /** Sets the heap size of {@code manager1}. The manager's capacity is three quarters of the heap above 48 MiB. */
    public void setManagerHeap(long bytes) {
        nodes.change(manager.nodeId(), node -> node.getDescriptionBuilder().setHeapBytes(bytes));
        settle();
    }

    /** Sets the counts of {@link SwarmView#managers}. Adds no nodes, and does not end the leadership. */
    public void setManagers(int voters, int reachable) {
        manager.consensus().setMembers(voters, reachable);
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
        new PluginSettings(OWNER, registry).change(manager.managerStore(), Map.of(setting.name(), value), List.of());
        settle();
    }

    /** Returns the plug-in's events, oldest first. */
    public List<Event> events() {
        return List.copyOf(events);
    }

    @Override
    public void close() {
        runners.values().forEach(ControllerRunner::close);
        manager.stopLeaderComponents();
        swarm.close();
        store.close();
    }
}
