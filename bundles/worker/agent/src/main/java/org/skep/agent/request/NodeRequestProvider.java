package org.skep.agent.request;

import java.util.concurrent.ExecutorService;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.WorkerSession;

/** An OSGi service that handles further types of requests from managers. Called on the agent's event loop. */
public interface NodeRequestProvider {

    /**
     * Starts to handle a request, and does not block.
     *
     * @param blockingExecutor runs work that blocks; the agent interrupts this work when the agent stops
     * @return false if this provider does not handle the request
     */
    boolean start(
            ReachRequest request, WorkerSession session, VolumeDirectories volumes, ExecutorService blockingExecutor);

    /** Called when the session with the manager ends. */
    default void sessionEnded() {}
}
