package org.skep.agent;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.skep.agent.backup.VolumeBackupHandler;
import org.skep.agent.backup.VolumeDirectories;
import org.skep.agent.log.LogArchive;
import org.skep.agent.log.LogArchiver;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.plugin.NodeResourceCache;
import org.skep.agent.plugin.PluginReconciler;
import org.skep.agent.request.EngineQueryHandler;
import org.skep.agent.request.LogSubscriptions;
import org.skep.agent.request.NetworkProbe;
import org.skep.agent.request.NodeRequestHandler;
import org.skep.agent.request.SwarmAccessCopy;
import org.skep.agent.secret.SecretCache;
import org.skep.agent.secret.SecretRenderer;
import org.skep.agent.secret.SecretsDirectory;
import org.skep.agent.secret.TaskSecretFiles;
import org.skep.agent.session.ManagerSession;
import org.skep.agent.session.NodeDescriber;
import org.skep.agent.session.StatusReporter;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.task.TaskManager;
import org.skep.agent.task.TaskRecord;
import org.skep.agent.task.TaskStateMachine;
import org.skep.agent.task.TaskStateStore;
import org.skep.agent.task.TemplateExpander;
import org.skep.agent.upgrade.UpgradeReconciler;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.node.ApiCertificates;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.NodeRuntime;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.Dispatcher;
import org.skep.protocol.session.WorkerSession;
import org.skep.protocol.worker.WorkerTask;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles this node's tasks with the manager's assignments. All methods run on the agent's event loop. */
final class Worker implements ManagerSession.Events {

    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final Duration DESCRIPTION_PERIOD = Duration.ofSeconds(20);

    /** Limits description updates, because a script may start and stop containers rapidly. */
    private static final Duration CONTAINER_REPORT_INTERVAL = Duration.ofSeconds(1);

    private static final Duration ORPHAN_RETRY_DELAY = Duration.ofSeconds(5);

    private static final Duration ARCHIVE_PRUNE_PERIOD = Duration.ofHours(1);

    /** The first session waits this long for the runtime, so that the node does not register without one. */
    private static final Duration DRIVER_STARTUP_TIMEOUT = Duration.ofSeconds(5);

    private final Loop loop;
    private final ExecutorService blockingExecutor;
    private final DriverRegistry drivers;
    private final NetworkMapCache networks;
    private final TaskAttachments attachments;
    private final NodeDescriber describer;
    private final TaskStateStore stateStore;
    private final SecretCache secrets = new SecretCache();
    private final SecretsDirectory secretsDirectory;
    private final TaskManager.Context taskContext;
    private final StatusReporter reporter;
    private final PluginReconciler plugins;
    private final NodeResourceCache resources;
    private final UpgradeReconciler upgrades;
    private final SwarmAccessCopy userAccessCopy;
    private final LogArchive logArchive;
    private final LogSubscriptions logs;
    private final VolumeBackupHandler backups;
    private final NodeRequestHandler requests;
    private final ManagerSession session;
    private final BiConsumer<SessionMessage, Boolean> onSessionMessage;
    private final Throttle containerReportThrottle;
    private final Map<String, TaskManager> tasks = new LinkedHashMap<>();
    private final List<CompletableFuture<List<String>>> leaveFutures = new ArrayList<>();
    private final List<String> leftoverTaskMessages = new ArrayList<>();
    private Map<String, NetworkMap.SwarmNetwork> joinedNetworks = Map.of();
    private List<SwarmNetworks.JoinedContainer> standaloneContainers = List.of();
    private SwarmNetworks.Follower networkSubscription = () -> {};
    private Optional<WorkerSession> currentSession = Optional.empty();

    /** The runtime whose orphaned tasks were removed since the last COMPLETE assignment message. */
    private Optional<NodeRuntime> orphanFreeRuntime = Optional.empty();

    private final Deque<AssignmentsMessage> deferredAssignments = new ArrayDeque<>();

    /**
     * True while the runtime driver removes orphaned tasks. Assignments are deferred meanwhile, because the driver
     * would treat a new task as an orphan.
     */
    private boolean removingOrphans;

    /** Stored so that each failure is logged only once. */
    private String lastOrphanFailure = "";

    private boolean receivedCompleteAssignments;
    private boolean describing;
    private boolean describeAgain;
    /**
     * Delays the first session until all tasks that ran before a host reboot are checked, so that the managers receive
     * the exits of these tasks together.
     */
    private boolean checkingAfterReboot;

    /** True until {@link #DRIVER_STARTUP_TIMEOUT} has passed since the start, because more drivers may yet register. */
    private volatile boolean awaitingDrivers = true;

    private boolean leaving;
    private boolean closed;

    /** @param tmpfs supplies a memory-backed directory */
    Worker(
            Path stateDir,
            Supplier<Path> tmpfs,
            SwarmMembership membership,
            DriverRegistry drivers,
            NetworkMapCache networks,
            NodeDescriber describer,
            PluginReconciler plugins,
            NodeResourceCache resources,
            UpgradeReconciler upgrades,
            Loop loop,
            ExecutorService blockingExecutor,
            Clock clock,
            DoubleSupplier random,
            BiConsumer<SessionMessage, Boolean> onSessionMessage) {
        this.loop = loop;
        this.blockingExecutor = blockingExecutor;
        this.drivers = drivers;
        this.networks = networks;
        this.attachments = new TaskAttachments(drivers, networks, () -> awaitingDrivers);
        this.describer = describer;
        this.plugins = plugins;
        this.resources = resources;
        this.upgrades = upgrades;
        this.userAccessCopy = new SwarmAccessCopy(stateDir);
        this.stateStore = new TaskStateStore(stateDir, membership);
        this.secretsDirectory = new SecretsDirectory(tmpfs, membership.nodeId());
        TaskSecretFiles files =
                new TaskSecretFiles(secretsDirectory, drivers, new SecretRenderer(secrets, describer::templateValues));
        this.logArchive = new LogArchive(stateDir, membership.nodeId(), clock);
        this.taskContext = new TaskManager.Context(
                loop,
                blockingExecutor,
                clock,
                drivers,
                attachments,
                networks,
                new TemplateExpander(describer::templateValues),
                files,
                new LogArchiver(logArchive),
                () -> awaitingDrivers);
        this.logs = new LogSubscriptions(loop, blockingExecutor, membership.nodeId(), logArchive);
        this.backups = new VolumeBackupHandler(stateDir, VolumeDirectories.of(attachments));
        this.requests = new NodeRequestHandler(
                blockingExecutor,
                tasks::get,
                new EngineQueryHandler(describer::engineAddress),
                new NetworkProbe(drivers, networks),
                attachments,
                userAccessCopy,
                backups);
        this.session = new ManagerSession(loop, blockingExecutor, membership.nodeId(), random, this);
        this.onSessionMessage = onSessionMessage;
        this.reporter = new StatusReporter(loop, session::abandon);
        this.containerReportThrottle = new Throttle(loop, CONTAINER_REPORT_INTERVAL, this::updateDescription);
    }

    /** Restores the tasks of the previous daemon run, then connects to a manager. */
    void start() {
        backups.rollBackInterruptedRestores();
        for (WorkerTask stored : stateStore.load()) {
            attachments.restore(stored);
            add(stored);
        }
        secretsDirectory.retain(tasks.keySet());
        advanceAll();
        networkSubscription = networks.follow(() -> loop.execute(this::networksChanged));
        loop.after(DRIVER_STARTUP_TIMEOUT, () -> {
            awaitingDrivers = false;
            advanceAll();
            updateDescription();
        });
        updateDescription();
        describePeriodically();
        pruneArchivePeriodically();
    }

    private void pruneArchivePeriodically() {
        if (!closed) {
            blockingExecutor.execute(logArchive::prune);
            loop.after(ARCHIVE_PRUNE_PERIOD, this::pruneArchivePeriodically);
        }
    }

    private void advanceAll() {
        List.copyOf(tasks.values()).forEach(TaskManager::advance);
    }

    /**
     * Retries tasks that wait for a network. Also updates the node description if this host's standalone containers on
     * overlay networks have changed.
     */
    private void networksChanged() {
        if (!networks.containers().equals(standaloneContainers)) {
            standaloneContainers = networks.containers();
            containerReportThrottle.trigger();
        }
        Map<String, NetworkMap.SwarmNetwork> currentNetworks = networks.now().networks();
        if (!closed && currentNetworks != joinedNetworks) {
            joinedNetworks = currentNetworks;
            advanceAll();
        }
    }

    void setApiCertificates(Optional<ApiCertificates> certificates) {
        userAccessCopy.setCertificates(certificates);
    }

    void setDispatcher(Optional<Dispatcher> dispatcher) {
        if (!closed && !leaving) {
            session.setDispatcher(dispatcher);
        }
    }

    /** Removes the dispatcher, unless another dispatcher has already replaced it. */
    void unsetDispatcher(Dispatcher dispatcher) {
        session.unsetDispatcher(dispatcher);
    }

    void driversChanged() {
        if (closed) {
            return;
        }
        for (TaskManager task : List.copyOf(tasks.values())) {
            if (task.driversChanged()) {
                requests.onRuntimeRemoved(task.task().getId());
                logs.onRuntimeRemoved(task.task().getId());
            }
            if (drivers.runtime().isPresent()) {
                logs.offer(task);
            }
        }
        removeOrphans();
        updateDescription();
    }

    /** Closes the session and releases the task controllers. The tasks keep running. */
    void close() {
        closed = true;
        userAccessCopy.close();
        networkSubscription.close();
        session.close(/* leaving= */ false);
        logs.closeAll();
        requests.closeAll();
        tasks.values().forEach(TaskManager::close);
    }

    /**
     * Leaves the swarm: stops and removes all tasks, and accepts no new ones.
     *
     * @return completes when no tasks remain, with the name and reason for each task that could not be removed
     */
    CompletionStage<List<String>> depart() {
        leaving = true;
        session.close(/* leaving= */ true);
        logs.closeAll();
        requests.closeAll();
        CompletableFuture<List<String>> allRemoved = new CompletableFuture<>();
        leaveFutures.add(allRemoved);
        List.copyOf(tasks.values()).forEach(TaskManager::abandon);
        finishLeaveIfEmpty();
        return allRemoved;
    }

    /**
     * Called when leaving the swarm times out. The remaining tasks are left behind, but their secrets are deleted now,
     * because no later daemon run would delete the secrets.
     */
    void deleteAllSecrets() {
        secretsDirectory.retain(Set.of());
    }

    @Override
    public void opened(WorkerSession opened) {
        currentSession = Optional.of(opened);
        receivedCompleteAssignments = false;
        tasks.values()
                .forEach(task -> reporter.report(task.task().getId(), task.status(), /* transientState= */ false));
        reporter.opened(opened);
    }

    @Override
    public void sessionMessage(SessionMessage message, boolean authoritative) {
        onSessionMessage.accept(message, authoritative);
    }

    @Override
    public void lost() {
        currentSession = Optional.empty();
        receivedCompleteAssignments = false;
        deferredAssignments.clear();
        reporter.closed();
        plugins.onSessionLost();
        upgrades.onSessionLost();
        logs.closeAll();
        requests.closeAll();
    }

    @Override
    public void assignments(AssignmentsMessage message) {
        networks.update(message);
        resources.update(message);
        // The access field holds the swarm's users and access settings.
        if (message.hasAccess() && message.getType() == AssignmentsMessage.Type.COMPLETE) {
            userAccessCopy.replace(message.getAccess());
        } else if (message.hasAccess()) {
            userAccessCopy.update(message.getAccess());
        }
        if (message.hasPlugins()) {
            currentSession.ifPresent(manager ->
                    plugins.setDesired(message.getPlugins().getPluginsList(), manager, this::updateDescription));
        }
        if (message.hasNextVersion()) {
            currentSession.ifPresent(
                    manager -> upgrades.setDesired(message.getNextVersion(), manager, this::updateDescription));
        }
        if (removingOrphans) {
            deferredAssignments.add(message);
        } else {
            apply(message);
        }
    }

    private void apply(AssignmentsMessage message) {
        // Apply secrets and configs before the tasks that need them.
        secrets.apply(message);
        Set<String> assigned = new HashSet<>();
        for (AssignmentChange change : message.getChangesList()) {
            if (!change.getAssignment().hasTask()) {
                continue;
            }
            Task task = change.getAssignment().getTask();
            if (change.getAction() == AssignmentChange.AssignmentAction.REMOVE) {
                remove(task.getId());
            } else {
                assigned.add(task.getId());
                assign(task);
            }
        }
        if (message.getType() == AssignmentsMessage.Type.COMPLETE) {
            tasks.keySet().stream()
                    .filter(id -> !assigned.contains(id))
                    .toList()
                    .forEach(this::remove);
            receivedCompleteAssignments = true;
            orphanFreeRuntime = Optional.empty();
            removeOrphans();
        }
    }

    @Override
    public void subscription(SubscriptionMessage message) {
        currentSession.ifPresent(session -> logs.subscribe(message, session, List.copyOf(tasks.values())));
    }

    @Override
    public void nodeRequest(ReachRequest request) {
        currentSession.ifPresent(session -> requests.handle(request, session));
    }

    private void assign(Task task) {
        TaskManager existing = tasks.get(task.getId());
        if (existing != null) {
            existing.update(task);
            if (existing.status().getState().getNumber()
                    > task.getStatus().getState().getNumber()) {
                // The manager's copy of the status is outdated, so report the status again.
                reporter.report(task.getId(), existing.status(), /* transientState= */ false);
            }
            return;
        }
        WorkerTask record = WorkerTask.newBuilder().setTask(task).build();
        stateStore.save(record);
        if (TaskStateMachine.isTerminal(task.getStatus().getState())) {
            // The manager waits for this node to confirm that the task is not running.
            reporter.report(task.getId(), task.getStatus(), /* transientState= */ false);
        }
        add(record).advance();
    }

    private TaskManager add(WorkerTask content) {
        String id = content.getTask().getId();
        TaskManager[] holder = new TaskManager[1];
        TaskManager manager = new TaskManager(
                taskContext,
                new TaskRecord(stateStore, content),
                status -> onStatus(holder[0], status),
                () -> onTaskRemoved(id));
        holder[0] = manager;
        tasks.put(id, manager);
        return manager;
    }

    private void onStatus(TaskManager task, TaskStatus status) {
        int stateNumber = status.getState().getNumber();
        // A task with a health check stays STARTING until it is healthy, and an interactive task (label ATTENDED) until
        // a client attaches. The client waits for the STARTING status, so report the status without delay.
        ContainerSpec container = task.task().getSpec().getContainer();
        boolean mayStayStarting = stateNumber == TaskState.STARTING_VALUE
                && (container.hasHealthcheck() || container.containsLabels(ContainerLabels.ATTENDED));
        boolean transientState = !mayStayStarting
                && stateNumber < TaskState.RUNNING_VALUE
                && stateNumber < task.task().getDesiredState().getNumber();
        reporter.report(task.task().getId(), status, transientState);
        logs.offer(task);
        if (checkingAfterReboot) {
            updateDescription();
        }
    }

    private void remove(String id) {
        TaskManager task = tasks.get(id);
        if (task != null) {
            reporter.forget(id);
            task.remove();
        }
    }

    private void onTaskRemoved(String id) {
        TaskManager task = tasks.remove(id);
        if (!task.leftoverReason().isEmpty()) {
            leftoverTaskMessages.add(TaskNames.full(task.task()) + ": " + task.leftoverReason());
        }
        reporter.forget(id);
        logs.onTaskRemoved(id);
        finishLeaveIfEmpty();
    }

    private void finishLeaveIfEmpty() {
        if (leaving && tasks.isEmpty()) {
            networks.clear();
            stateStore.clear();
            secretsDirectory.retain(Set.of());
            leaveFutures.forEach(future -> future.complete(List.copyOf(leftoverTaskMessages)));
            leaveFutures.clear();
        }
    }

    /**
     * Removes the containers or processes of tasks that are not assigned to this node. Requires a COMPLETE assignment
     * message, and runs once for each such message and runtime driver.
     */
    private void removeOrphans() {
        Optional<NodeRuntime> runtime = drivers.runtime();
        if (!receivedCompleteAssignments
                || removingOrphans
                || leaving
                || runtime.isEmpty()
                || runtime.equals(orphanFreeRuntime)) {
            return;
        }
        removingOrphans = true;
        Set<String> assignedTaskIds = Set.copyOf(tasks.keySet());
        blockingExecutor.execute(() -> {
            String failure = tryRemoveOrphans(runtime.get(), assignedTaskIds);
            loop.execute(() -> onOrphansRemoved(runtime, failure));
        });
    }

    /** @return the error message, or empty on success */
    private static String tryRemoveOrphans(NodeRuntime runtime, Set<String> assignedTaskIds) {
        try {
            runtime.driver().retain(assignedTaskIds);
            return "";
        } catch (RuntimeException | LinkageError e) {
            return e.toString();
        }
    }

    private void onOrphansRemoved(Optional<NodeRuntime> runtime, String failure) {
        removingOrphans = false;
        if (closed) {
            return;
        }
        if (!failure.isEmpty() && !failure.equals(lastOrphanFailure)) {
            LOG.warn("cannot remove the leftovers of old tasks yet: {}", failure);
        }
        lastOrphanFailure = failure;
        if (failure.isEmpty()) {
            orphanFreeRuntime = runtime;
        } else {
            loop.after(ORPHAN_RETRY_DELAY, this::removeOrphans);
        }
        while (!removingOrphans && !deferredAssignments.isEmpty()) {
            apply(deferredAssignments.remove());
        }
    }

    private void describePeriodically() {
        loop.after(DESCRIPTION_PERIOD, () -> {
            if (!closed) {
                updateDescription();
                describePeriodically();
            }
        });
    }

    /** Rebuilds the node description, and sends the description if it changed. */
    void updateDescription() {
        checkingAfterReboot = awaitingDrivers && tasks.values().stream().anyMatch(TaskManager::wasRunningAtReboot);
        if (closed
                || checkingAfterReboot
                || (awaitingDrivers && drivers.runtime().isEmpty())) {
            return;
        }
        if (describing) {
            describeAgain = true;
            return;
        }
        describing = true;
        blockingExecutor.execute(() -> {
            Optional<NodeDescription> description = tryDescribe();
            loop.execute(() -> {
                describing = false;
                if (!closed) {
                    description.ifPresent(session::describe);
                    if (describeAgain) {
                        describeAgain = false;
                        updateDescription();
                    }
                }
            });
        });
    }

    private Optional<NodeDescription> tryDescribe() {
        try {
            return Optional.of(describer.describe());
        } catch (RuntimeException | LinkageError e) {
            LOG.error("cannot build the node description", e);
            return Optional.empty();
        }
    }
}
