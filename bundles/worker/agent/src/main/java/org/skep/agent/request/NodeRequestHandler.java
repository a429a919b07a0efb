package org.skep.agent.request;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.task.ControllerHandle;
import org.skep.agent.task.KeptVolumes;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.task.TaskManager;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.UsageQuestion;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.WorkerSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles requests from managers about this node and its tasks. Must be called on the agent's event loop. */
public final class NodeRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRequestHandler.class);

    private final ExecutorService blockingExecutor;
    private final Function<String, TaskManager> tasks;
    private final Supplier<List<TaskManager>> allTasks;

    private final NetworkProbe networkProbe;
    private final ImagePullHandler images;
    private final TaskAttachments attachments;
    private final VolumeReporter volumeReporter;
    private final VolumeDeleter volumeDeleter;
    private final SwarmAccessCopy userAccessCopy;
    private final ArchivedLogDeleter logDeleter;
    private final List<NodeRequestProvider> providers;
    private final Set<TaskExecSession> execSessions = ConcurrentHashMap.newKeySet();

    /** @param tasks looks up a task of this node by ID; returns null for unknown IDs */
    public NodeRequestHandler(
            ExecutorService blockingExecutor,
            Function<String, TaskManager> tasks,
            Supplier<List<TaskManager>> allTasks,
            NetworkProbe networkProbe,
            DriverRegistry drivers,
            KeptVolumes keptVolumes,
            SwarmAccessCopy userAccessCopy,
            ArchivedLogDeleter logDeleter,
            List<NodeRequestProvider> providers) {
        this.blockingExecutor = blockingExecutor;
        this.tasks = tasks;
        this.allTasks = allTasks;

        this.networkProbe = networkProbe;
        this.images = new ImagePullHandler(drivers);
        this.attachments = keptVolumes.attachments();
        this.volumeDeleter = new VolumeDeleter(keptVolumes);
        this.volumeReporter = new VolumeReporter(attachments);
        this.userAccessCopy = userAccessCopy;
        this.logDeleter = logDeleter;
        this.providers = providers;
    }

    /**
     * Dispatches a request by its type. For each request, {@code session.converse} opens a stream for the responses.
     */
    public void handle(ReachRequest request, WorkerSession session) {
        try {
            switch (request.getWhatCase()) {
                case EXEC -> {
                    TaskExecSession execSession =
                            new TaskExecSession(request.getExec(), blockingExecutor, execSessions::remove);
                    MessageSink<FromNode> responseStream = session.converse(request.getId(), execSession);
                    execSessions.add(execSession);
                    execSession.run(findRunning(execSession.taskId()), responseStream);
                }
                case USAGE -> {
                    StatsCollector collector = new StatsCollector(findTasks(request.getUsage()));
                    collector.start(blockingExecutor, session.converse(request.getId(), collector));
                }

                case PATHS ->
                    respondInBackground(
                            request,
                            session,
                            () -> FromNode.newBuilder()
                                    .setPaths(networkProbe.check(request.getPaths()))
                                    .build());
                case VOLUME ->
                    respondInBackground(
                            request,
                            session,
                            () -> FromNode.newBuilder()
                                    .setVolume(volumeDeleter.delete(request.getVolume()))
                                    .build());
                case OLD_COPY ->
                    respondInBackground(
                            request,
                            session,
                            () -> FromNode.newBuilder()
                                    .setVolume(volumeDeleter.perform(request.getOldCopy()))
                                    .build());
                case VOLUME_QUERY ->
                    respondInBackground(
                            request,
                            session,
                            () -> FromNode.newBuilder()
                                    .setVolumeReport(volumeReporter.report(request.getVolumeQuery()))
                                    .build());
                case PROCESSES -> {
                    ProcessLister lister =
                            new ProcessLister(findRunning(request.getProcesses().getTaskId()));
                    respondInBackground(
                            request,
                            session,
                            () -> FromNode.newBuilder()
                                    .setProcesses(lister.listProcesses(request.getProcesses()))
                                    .build());
                }
                case ACCESS ->
                    respondInBackground(
                            request,
                            session,
                            () -> FromNode.newBuilder()
                                    .setAccess(userAccessCopy.update(request.getAccess()))
                                    .build());
                case IMAGE_PULL -> respondInBackground(request, session, () -> images.pull(request.getImagePull()));
                case LOG_DELETION ->
                    respondInBackground(request, session, logDeleter.prepare(request.getLogDeletion()));
                case WHAT_NOT_SET -> LOG.warn("ignoring a manager request that this version does not support");
                default -> delegate(request, session);
            }
        } catch (SkepException e) {
            LOG.debug("the request was cancelled: {}", e.getMessage());
        }
    }

    private void delegate(ReachRequest request, WorkerSession session) {
        for (NodeRequestProvider provider : providers) {
            if (provider.start(request, session, VolumeDirectories.of(attachments, allTasks.get()), blockingExecutor)) {
                return;
            }
        }
        String type = request.getWhatCase().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        Problem.Builder problem = Problem.newBuilder()
                .setCode(ErrorCodes.BUNDLE_STOPPED)
                .setMessage("the bundle for the request \"" + type + "\" is stopped; on that node, find the bundle with"
                        + " \"bundle ls\", and start it with \"bundle start\"");
        respondInBackground(
                request,
                session,
                () -> FromNode.newBuilder().setProblem(problem).build());
    }

    private void respondInBackground(
            ReachRequest request, WorkerSession session, InterruptibleWork.Work<FromNode> work) {
        NodeRequestTask requestTask = new NodeRequestTask(work);
        requestTask.start(blockingExecutor, session.converse(request.getId(), requestTask));
    }

    /**
     * Finds the controller of a RUNNING or STARTING task. A STARTING task may be waiting for a health check or for a
     * client to attach, so the runtime driver decides whether an operation is possible.
     */
    private Optional<ControllerHandle> findRunning(String taskId) {
        return Optional.ofNullable(tasks.apply(taskId))
                .filter(task -> task.status().getState() == TaskState.RUNNING
                        || task.status().getState() == TaskState.STARTING)
                .map(TaskManager::controllerHandle);
    }

    private List<TaskManager> findTasks(UsageQuestion request) {
        return request.getTaskIdsList().stream()
                .map(tasks)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Fails the task's exec sessions, because a runtime driver that is removed drops its sessions without notifying the
     * clients.
     */
    public void onRuntimeRemoved(String taskId) {
        execSessions.stream()
                .filter(execSession -> execSession.taskId().equals(taskId))
                .forEach(execSession ->
                        execSession.failed("the runtime driver of the task's node was stopped or replaced"));
    }

    /** Aborts all exec sessions when the manager session ends. */
    public void closeAll() {
        List.copyOf(execSessions).forEach(TaskExecSession::abort);
        providers.forEach(NodeRequestProvider::sessionEnded);
    }
}
