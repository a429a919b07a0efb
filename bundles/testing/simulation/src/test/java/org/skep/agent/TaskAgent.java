package org.skep.agent;

import java.util.concurrent.ExecutorService;
import org.skep.agent.log.LogArchive;
import org.skep.agent.log.LogArchiver;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.request.LogSubscriptions;
import org.skep.agent.secret.SecretCache;
import org.skep.agent.secret.SecretRenderer;
import org.skep.agent.secret.SecretsDirectory;
import org.skep.agent.secret.TaskSecretFiles;
import org.skep.agent.session.ManagerSession;
import org.skep.agent.session.StatusReporter;
import org.skep.agent.state.TaskStateStore;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.task.KeptVolumes;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.task.TaskContext;
import org.skep.agent.task.TaskManager;
import org.skep.agent.task.TemplateExpander;
import org.skep.agent.volume.KeptVolumeStore;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.WorkerSession;
import org.skep.simulation.time.SimulatedTime;
import org.skep.store.loop.Loop;
import org.skep.template.task.TaskTemplates;

/** The parts of {@link Worker} that run tasks, without those that read the real host. They are private to this package. */
public final class TaskAgent implements ManagerSession.Events {

    public final TaskAttachments attachments;
    public final ManagerSession session;
    public final KeptVolumes keptVolumes;

    private final SecretCache secretCache = new SecretCache();
    private final Loop loop;
    private final NetworkMapCache networks;
    private final StatusReporter reporter;
    private final AssignedTasks tasks;
    private final OrphanRemover orphans;

    public TaskAgent(
            NodeConfig config,
            SwarmMembership membership,
            DriverRegistry drivers,
            SimulatedTime time,
            Runnable describe) {
        loop = time.loops.open("agent");
        ExecutorService executor = time.pool(loop::execute);
        String id = membership.nodeId();
        networks = new NetworkMapCache(config.stateDir(), membership, loop);
        LogArchive archive = new LogArchive(config.stateDir(), id, time.loops.clock());
        TaskTemplates.NodeFields fields = new TaskTemplates.NodeFields(config.hostname(), "linux", "x86_64");
        TaskSecretFiles secrets = new TaskSecretFiles(
                new SecretsDirectory(config::stateDir, id), drivers, new SecretRenderer(secretCache, () -> fields));
        KeptVolumeStore kept = new KeptVolumeStore(config.stateDir(), () -> loop.execute(describe));
        attachments = new TaskAttachments(drivers, networks, kept, () -> false);
        keptVolumes = new KeptVolumes(attachments, kept, time.loops.clock());
        session = new ManagerSession(loop, executor, id, () -> 1, this);
        reporter = new StatusReporter(loop, session::abandon);
        tasks = new AssignedTasks(
                new TaskContext(
                        loop,
                        executor,
                        time.loops.clock(),
                        drivers,
                        attachments,
                        networks,
                        new TemplateExpander(() -> fields),
                        secrets,
                        new LogArchiver(archive),
                        () -> false),
                new TaskStateStore(config.stateDir(), membership),
                reporter,
                new LogSubscriptions(loop, executor, id, archive),
                () -> {});
        orphans = new OrphanRemover(loop, executor, drivers, tasks::ids);
        networks.follow(() -> loop.execute(tasks::advanceAll));
        tasks.restore();
        tasks.advanceAll();
    }

    public void close(boolean leaving) {
        session.close(leaving);
        tasks.all().forEach(TaskManager::close);
        loop.close();
    }

    @Override
    public void opened(WorkerSession opened) {
        tasks.all().forEach(task -> reporter.report(task.task().getId(), task.status(), /* transientState= */ false));
        reporter.opened(opened);
    }

    @Override
    public void assignments(AssignmentsMessage message) {
        networks.update(message);
        orphans.whenIdle(() -> {
            secretCache.apply(message);
            tasks.apply(message);
            if (message.getType() == AssignmentsMessage.Type.COMPLETE) {
                orphans.onCompleteAssignments();
            }
        });
    }

    @Override
    public void lost() {
        orphans.onSessionEnded();
        reporter.closed();
    }

    @Override
    public void sessionMessage(SessionMessage message, boolean authoritative) {}

    @Override
    public void subscription(SubscriptionMessage message) {}

    @Override
    public void nodeRequest(ReachRequest request) {}
}
