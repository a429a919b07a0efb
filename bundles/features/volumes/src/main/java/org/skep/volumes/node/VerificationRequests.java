package org.skep.volumes.node;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.agent.request.NodeRequestProvider;
import org.skep.agent.request.NodeRequestTask;
import org.skep.agent.request.VolumeDirectories;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.util.Threads;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.WorkerSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the restore tests that the leader requests, and regularly removes the leftovers of earlier tests. */
@Component(immediate = true)
public final class VerificationRequests implements NodeRequestProvider {

    private static final Logger LOG = LoggerFactory.getLogger(VerificationRequests.class);
    private static final long CLEAN_UP_INTERVAL_SECONDS = 30;
    private static final long CLOSE_TIMEOUT_SECONDS = 30;

    private final VolumeVerifier verifier;
    private final ExecutorService executor = Threads.unboundedPool("skep-restore-test");
    private boolean cleaningUp;

    /** Whether a request has arrived that may not have created its files yet. */
    private boolean requested;

    @Activate
    public VerificationRequests(
            @Reference NodeConfig config, @Reference NodeRuntime runtime, @Reference SwarmMembership membership) {
        verifier = new VolumeVerifier("restic", config.stateDir(), runtime.driver(), membership.nodeId());
    }

    @Activate
    synchronized void startCleanUp() {
        if (!cleaningUp) {
            cleaningUp = true;
            executor.execute(this::cleanUp);
        }
    }

    private void cleanUp() {
        try {
            do {
                verifier.removeLeftovers();
                TimeUnit.SECONDS.sleep(CLEAN_UP_INTERVAL_SECONDS);
            } while (continueCleanUp());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean continueCleanUp() {
        cleaningUp = !executor.isShutdown() && (requested || verifier.hasTests());
        requested = false;
        return cleaningUp;
    }

    @Override
    public synchronized boolean start(
            ReachRequest request, WorkerSession session, VolumeDirectories volumes, ExecutorService blockingExecutor) {
        if (!request.hasVolumeVerification() || executor.isShutdown()) {
            return false;
        }
        NodeRequestTask task = new NodeRequestTask(() -> FromNode.newBuilder()
                .setVolumeBackup(verifier.handle(volumes, request.getVolumeVerification()))
                .build());
        task.start(executor, session.converse(request.getId(), task));
        requested = true;
        startCleanUp();
        return true;
    }

    @Deactivate
    void close() throws InterruptedException {
        synchronized (this) {
            executor.shutdownNow();
        }
        if (!executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("a restore test did not end when its bundle stopped");
        }
    }
}
