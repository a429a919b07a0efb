package org.skep.volumes.node;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.agent.request.NodeRequestProvider;
import org.skep.agent.request.NodeRequestTask;
import org.skep.agent.request.VolumeDirectories;
import org.skep.api.node.NodeConfig;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.WorkerSession;
import org.skep.volumes.restic.ResticRepository;
import org.skep.volumes.restic.ResticRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of moves, backups and restores on this node. */
@Component(immediate = true)
public final class VolumeRequests implements NodeRequestProvider {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeRequests.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    private final VolumeBackupHandler backups;
    /** The input of each running step, and the step's end. Ending the input interrupts the step. */
    private final Map<MessageSink<ToNode>, CompletableFuture<?>> steps = new ConcurrentHashMap<>();
    /** Guarded by this. */
    private boolean closed;

    @Activate
    public VolumeRequests(@Reference NodeConfig config) {
        ResticRunner.endAbandonedProcesses(ResticRepository.cache(config.stateDir()));
        new TaskPauser(config.stateDir()).resumeAbandonedTasks();
        backups = new VolumeBackupHandler(config.stateDir());
    }

    @Override
    public synchronized boolean start(
            ReachRequest request, WorkerSession session, VolumeDirectories volumes, ExecutorService blockingExecutor) {
        if (closed) {
            return false;
        }
        if (request.hasVolumeTransfer()) {
            VolumeTransferSession transfer =
                    new VolumeTransferSession(request.getVolumeTransfer(), volumes, blockingExecutor);
            track(transfer, transfer.start(session.converseBulk(request.getId(), transfer)));
            return true;
        }
        if (request.hasVolumeBackup()) {
            NodeRequestTask task = new NodeRequestTask(() -> FromNode.newBuilder()
                    .setVolumeBackup(backups.handle(volumes, request.getVolumeBackup()))
                    .build());
            track(task, task.start(blockingExecutor, session.converse(request.getId(), task)));
            return true;
        }
        return false;
    }

    private void track(MessageSink<ToNode> step, CompletionStage<?> end) {
        steps.put(step, end.toCompletableFuture());
        end.whenComplete((result, failure) -> steps.remove(step));
    }

    @Override
    public void sessionEnded() {
        steps.keySet().stream().filter(VolumeTransferSession.class::isInstance).forEach(MessageSink::end);
    }

    /** Interrupts the steps, and waits until their processes have ended. */
    @Deactivate
    void close() throws InterruptedException {
        synchronized (this) {
            closed = true;
        }
        CompletableFuture<?> ended = CompletableFuture.allOf(steps.values().toArray(CompletableFuture<?>[]::new));
        steps.keySet().forEach(MessageSink::end);
        try {
            ended.get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("a step of a move, backup or restore did not end when its bundle stopped: {}", e.toString());
        }
    }
}
