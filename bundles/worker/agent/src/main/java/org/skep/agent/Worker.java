package org.skep.agent;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import org.skep.agent.log.LogArchive;
import org.skep.agent.log.LogArchiver;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.plugin.NodeResourceCache;
import org.skep.agent.plugin.PluginReconciler;
import org.skep.agent.request.ArchivedLogDeleter;
import org.skep.agent.request.LogSubscriptions;
import org.skep.agent.request.NetworkProbe;
import org.skep.agent.request.NodeRequestHandler;
import org.skep.agent.request.NodeRequestProvider;
import org.skep.agent.request.SwarmAccessCopy;
import org.skep.agent.secret.SecretCache;
import org.skep.agent.secret.SecretRenderer;
import org.skep.agent.secret.SecretsDirectory;
import org.skep.agent.secret.TaskSecretFiles;
import org.skep.agent.session.ManagerSession;
import org.skep.agent.session.NodeDescriber;
import org.skep.agent.session.StatusReporter;
import org.skep.agent.state.TaskStateStore;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.task.KeptVolumes;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.task.TaskContext;
import org.skep.agent.task.TaskManager;
import org.skep.agent.task.TaskStateMachine;
import org.skep.agent.task.TemplateExpander;
import org.skep.agent.upgrade.VersionReconciler;
import org.skep.agent.volume.KeptVolumeStore;
import org.skep.agent.volume.RestoreJournal;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.ApiCertificates;
import org.skep.daemon.SwarmBundles.Drivers;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.Dispatcher;
import org.skep.protocol.session.WorkerSession;
import org.skep.store.loop.Loop;

/** Reconciles this node's tasks with the manager's assignments. All methods run on the agent's event loop. */
final class Worker implements ManagerSession.Events {

    private static final Duration DESCRIPTION_PERIOD = Duration.ofSeconds(20);

    /** Limits description updates, because a script may start and stop containers rapidly. */
    private static final Duration CONTAINER_REPORT_INTERVAL = Duration.ofSeconds(1);

    private static final Duration ARCHIVE_PRUNE_PERIOD = Duration.ofHours(1);

    /** The first session waits this long for the runtime, so that the node does not register without one. */
    private static final Duration DRIVER_STARTUP_TIMEOUT = Duration.ofSeconds(5);

    private final Loop loop;
    private final ExecutorService blockingExecutor;
    private final DriverRegistry drivers;
    private final NetworkMapCache networks;
    private final TaskAttachments attachments;

    private final SecretCache secrets = new SecretCache();
    private final SecretsDirectory secretsDirectory;

    private final StatusReporter reporter;
    private final PluginReconciler plugins;
    private final NodeDescriber describer;
    private final NodeResourceCache resources;
    private final VersionReconciler upgrades;
    private final SwarmAccessCopy userAccessCopy;
    private final LogArchive logArchive;
    private final LogSubscriptions logs;
    private final RestoreJournal restores;
    private final NodeRequestHandler requests;
    private final ManagerSession session;
    private final BiConsumer<SessionMessage, Boolean> onSessionMessage;
    private final Throttle containerReportThrottle;
    private final AssignedTasks tasks;
    private final OrphanRemover orphans;
    private final DescriptionUpdater description;
    private final VolumeProblemPoller volumeProblems;

    private Map<String, NetworkMap.SwarmNetwork> joinedNetworks = Map.of();
    private List<SwarmNetworks.JoinedContainer> standaloneContainers = List.of();
    private SwarmNetworks.Follower networkSubscription = () -> {};
    private Optional<WorkerSession> currentSession = Optional.empty();

    /**
     * Delays the first session until all tasks that ran before a host reboot are checked, so that the managers receive
     * the exits of these tasks together.
     */
    private boolean checkingAfterReboot;

    /** True until {@link #DRIVER_STARTUP_TIMEOUT} has passed since the start, because more drivers may yet register. */
    private volatile boolean awaitingDrivers = true;

    private String problem = "";
    /** Whether the scheduler has had time to receive the problem, so that it assigns replacements to other nodes. */
    private boolean problemIsReported;

    private boolean leaving;
    private boolean closed;

    /** @param tmpfs supplies a memory-backed directory */
    Worker(
            Path stateDir,
            SecretsDirectory secretsDirectory,
            SwarmMembership membership,
            DriverRegistry drivers,
            NetworkMapCache networks,
            NodeDescriber describer,
            PluginReconciler plugins,
            NodeResourceCache resources,
            VersionReconciler upgrades,
            List<NodeRequestProvider> requestProviders,
            Loop loop,
            ExecutorService blockingExecutor,
            Clock clock,
            DoubleSupplier random,
            BiConsumer<SessionMessage, Boolean> onSessionMessage) {
        this.loop = loop;
        this.blockingExecutor = blockingExecutor;
        this.drivers = drivers;
        this.networks = networks;
        KeptVolumeStore keptStore = new KeptVolumeStore(stateDir, () -> loop.execute(this::updateDescription));
        this.attachments = new TaskAttachments(drivers, networks, keptStore, () -> awaitingDrivers);
        KeptVolumes keptVolumes = new KeptVolumes(attachments, keptStore, clock);
        describer.setKeptVolumes(keptVolumes::report);

        this.plugins = plugins;
        this.describer = describer;
        this.resources = resources;
        this.upgrades = upgrades;
        this.userAccessCopy = new SwarmAccessCopy(stateDir);

        this.secretsDirectory = secretsDirectory;
        TaskSecretFiles files =
                new TaskSecretFiles(secretsDirectory, drivers, new SecretRenderer(secrets, describer::templateValues));
        this.logArchive = new LogArchive(stateDir, membership.nodeId(), clock);
        TaskContext taskContext = new TaskContext(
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
        this.session = new ManagerSession(loop, blockingExecutor, membership.nodeId(), random, this);
        this.reporter = new StatusReporter(loop, session::abandon);
        this.tasks = new AssignedTasks(
                taskContext, new TaskStateStore(stateDir, membership), reporter, logs, this::onTaskStatus);
        this.orphans = new OrphanRemover(loop, blockingExecutor, drivers, tasks::ids);
        this.description = new DescriptionUpdater(loop, blockingExecutor, describer, this::onDescription);
        this.volumeProblems = new VolumeProblemPoller(
                loop, blockingExecutor, drivers, () -> closed ? List.of() : tasks.all(), problems -> {
                    describer.setVolumeProblems(problems);
                    updateDescription();
                });
        this.restores = new RestoreJournal(stateDir);
        this.requests = new NodeRequestHandler(
                blockingExecutor,
                tasks::get,
                tasks::all,
                new NetworkProbe(drivers, networks),
                drivers,
                keptVolumes,
                userAccessCopy,
                new ArchivedLogDeleter(logArchive, tasks::all),
                requestProviders);
        this.onSessionMessage = onSessionMessage;
        this.containerReportThrottle = new Throttle(loop, CONTAINER_REPORT_INTERVAL, this::updateDescription);
    }

    /** Restores the tasks of the previous daemon run, then connects to a manager. */
    void start() {
        restores.rollBackAll();
        tasks.restore();
        secretsDirectory.retain(tasks.ids());
        tasks.advanceAll();
        networkSubscription = networks.follow(() -> loop.execute(this::networksChanged));
        loop.after(DRIVER_STARTUP_TIMEOUT, () -> {
            awaitingDrivers = false;
            tasks.advanceAll();
            updateDescription();
        });
        updateDescription();
        describePeriodically();
        pruneArchivePeriodically();
        volumeProblems.start();
    }

    private void onDescription(NodeDescription current) {
        session.describe(current);
        problem = current.getProblem();
        problemIsReported &= !problem.isEmpty();
        if (problemIsReported) {
            tasks.rejectMovable(problem);
        }
    }

    private void pruneArchivePeriodically() {
        if (!closed) {
            blockingExecutor.execute(logArchive::prune);
            loop.after(ARCHIVE_PRUNE_PERIOD, this::pruneArchivePeriodically);
        }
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
            tasks.advanceAll();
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
        for (TaskManager task : tasks.all()) {
            if (task.driversChanged()) {
                requests.onRuntimeRemoved(task.task().getId());
                logs.onRuntimeRemoved(task.task().getId());
            }
            if (drivers.runtime().isPresent()) {
                logs.offer(task);
            }
        }
        orphans.run();
        updateDescription();
    }

    /** Returns the names of the services whose current tasks on this node use any of the drivers. */
    List<String> servicesUsing(Drivers names) {
        return tasks.all().stream()
                .filter(task -> !task.isBeingRemoved()
                        && task.task().getDesiredState().getNumber() < TaskState.SHUTDOWN_VALUE
                        && !TaskStateMachine.isTerminal(task.status().getState()))
                .map(TaskManager::task)
                .filter(task -> TaskAttachments.usesAny(task, names))
                .map(task -> task.getServiceAnnotations().getName())
                .toList();
    }

    /** Closes the session and releases the task controllers. The tasks keep running. */
    void close() {
        closed = true;
        description.close();
        orphans.onSessionEnded();
        userAccessCopy.close();
        networkSubscription.close();
        session.close(/* leaving= */ false);
        logs.closeAll();
        requests.closeAll();
        tasks.all().forEach(TaskManager::close);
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
        orphans.onSessionEnded();
        return tasks.abandonAll().thenApply(leftovers -> {
            networks.clear();
            deleteAllSecrets();
            return leftovers;
        });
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
        orphans.onSessionEnded();
        tasks.all().forEach(task -> reporter.report(task.task().getId(), task.status(), /* transientState= */ false));
        reporter.opened(opened);
    }

    @Override
    public void sessionMessage(SessionMessage message, boolean authoritative) {
        onSessionMessage.accept(message, authoritative);
    }

    @Override
    public void lost() {
        currentSession = Optional.empty();
        orphans.onSessionEnded();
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
            currentSession.ifPresent(manager -> plugins.setDesired(message.getPlugins(), manager, () -> {
                describer.setPluginSwitches(plugins.switches());
                updateDescription();
            }));
        }
        if (message.hasNextVersion()) {
            currentSession.ifPresent(
                    manager -> upgrades.setDesired(message.getNextVersion(), manager, this::updateDescription));
        }
        orphans.whenIdle(() -> {
            // Apply secrets and configs before the tasks that need them.
            secrets.apply(message);
            tasks.apply(message);
            if (message.getType() == AssignmentsMessage.Type.COMPLETE && !leaving) {
                orphans.onCompleteAssignments();
            }
        });
    }

    @Override
    public void subscription(SubscriptionMessage message) {
        currentSession.ifPresent(session -> logs.subscribe(message, session, tasks.all()));
    }

    @Override
    public void nodeRequest(ReachRequest request) {
        currentSession.ifPresent(session -> requests.handle(request, session));
    }

    private void onTaskStatus() {
        if (checkingAfterReboot) {
            updateDescription();
        }
    }

    private void describePeriodically() {
        loop.after(DESCRIPTION_PERIOD, () -> {
            if (!closed) {
                problemIsReported = !problem.isEmpty() && currentSession.isPresent();
                updateDescription();
                describePeriodically();
            }
        });
    }

    /** Rebuilds the node description, and sends the description if it changed. */
    void updateDescription() {
        checkingAfterReboot = awaitingDrivers && tasks.all().stream().anyMatch(TaskManager::wasRunningAtReboot);
        if (!checkingAfterReboot && (!awaitingDrivers || drivers.runtime().isPresent())) {
            description.update();
        }
    }
}
