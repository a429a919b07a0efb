package org.skep.node.join;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.control.Nodes;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests the demotion of a manager that is leaving, so that it no longer counts toward quorum. */
record SelfDemotion(Nodes nodes, String nodeId) {

    private static final Logger LOG = LoggerFactory.getLogger(SelfDemotion.class);
    private static final String FAILURE = "Failed to demote this node before leaving; it still counts toward quorum";

    /**
     * @return false if the request failed or timed out
     * @throws SkepException {@link Nodes#LAST_COPY}, because leaving would delete that copy
     */
    boolean request(long deadline) throws InterruptedException {
        FutureTask<Void> demotion = new FutureTask<>(this::demote, null);
        Thread thread = Threads.start("skep-step-down", demotion);
        try {
            demotion.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            LOG.warn("{}: the request timed out", FAILURE);
            return false;
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof SkepException refusal)) {
                LOG.warn(FAILURE, e.getCause());
                return false;
            }
            if (refusal.code().equals(Nodes.LAST_COPY)) {
                throw refusal;
            }
            LOG.warn("{}: {}", FAILURE, refusal.line());
            return false;
        } finally {
            thread.interrupt();
        }
    }

    private void demote() {
        Node self = nodes.get(nodeId);
        if (self.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER) {
            nodes.update(
                    nodeId,
                    self.getMeta().getVersion().getIndex(),
                    self.getSpec().toBuilder()
                            .setDesiredRole(NodeRole.NODE_ROLE_WORKER)
                            .build());
        }
    }
}
