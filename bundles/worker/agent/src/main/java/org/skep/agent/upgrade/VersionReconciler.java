package org.skep.agent.upgrade;

import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.skep.agent.support.RetryingReconciler;
import org.skep.daemon.SkepVersions;
import org.skep.protocol.session.WorkerSession;
import org.skep.protocol.upgrade.HostVersion;
import org.skep.protocol.upgrade.NextVersion;
import org.skep.store.loop.Loop;

/**
 * Upgrades this node to the version that the swarm requests. Methods must be called on the agent's event loop, unless
 * documented otherwise.
 */
public final class VersionReconciler {

    private static final HostVersion DAEMON_STARTING_STATUS =
            HostVersion.newBuilder().setStarting(true).build();

    private final String runningVersion;
    private final RetryingReconciler<NextVersion, HostVersion> reconciler;
    private volatile boolean daemonReady;

    public VersionReconciler(String runningVersion, Loop loop, ExecutorService blockingExecutor) {
        this.runningVersion = runningVersion;
        reconciler = new RetryingReconciler<>(
                loop,
                blockingExecutor,
                HostVersion.getDefaultInstance(),
                status -> status.getProblem().isEmpty());
    }

    /** The upgrade status, as reported to managers. May be called from any thread. */
    public HostVersion state() {
        return daemonReady ? reconciler.status() : DAEMON_STARTING_STATUS;
    }

    /** @param versions the service that manages the Skep versions on this host; empty until the daemon is ready */
    public void setVersions(Optional<SkepVersions> versions) {
        daemonReady = versions.isPresent();
        reconciler.setStep(versions.map(
                present -> (desired, session) -> new UpgradeStep(present, runningVersion, session).run(desired)));
    }

    /** @param onStateChange called when {@link #state} changes */
    public void setDesired(NextVersion version, WorkerSession session, Runnable onStateChange) {
        reconciler.setDesired(version, session, onStateChange);
    }

    public void onSessionLost() {
        reconciler.onSessionLost();
    }
}
