package org.skep.provisioning;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.command.support.node.NodeEdits;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.protocol.NodeRole;

/**
 * Stores the SSH address of a provisioned node in a label, and promotes the node if requested.
 *
 * @param timeout how long to retry while an existing node restarts
 */
record NodeRegistration(Control control, boolean manager, Duration timeout) {

    /**
     * Errors that are retried. A restarting node may appear to be down, or may still be listed with its previous
     * version until the node sends a new node description.
     */
    private static final Set<String> TRANSIENT_ERRORS = Set.of(ErrorCodes.NODE_DOWN, ErrorCodes.OLDER_VERSION);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    /** @throws SkepException {@code NODE_REMOVED}, or the error that still prevents the promotion after the timeout */
    void register(String nodeId, SshAddress address) throws InterruptedException {
        Optional<SkepException> failure = WaitLoop.every(RETRY_INTERVAL, () -> tryRegister(nodeId, address))
                .timeout(timeout)
                .until(error -> error.isEmpty()
                        || !TRANSIENT_ERRORS.contains(error.get().code()));
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private Optional<SkepException> tryRegister(String nodeId, SshAddress address) {
        try {
            NodeEdits.update(control, nodeId, spec -> {
                spec.getAnnotationsBuilder().putLabels(NodeProvisioner.SSH_ADDRESS_LABEL, address.toString());
                if (manager) {
                    // Set the role explicitly, because a host that was provisioned earlier may have joined as a worker.
                    spec.setDesiredRole(NodeRole.NODE_ROLE_MANAGER);
                }
            });
            return Optional.empty();
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw SkepException.state(
                        "NODE_REMOVED",
                        address.host() + ": the host is node " + nodeId + ", which has been removed from the swarm",
                        "run 'skep swarm leave --force' on the host first");
            }
            return Optional.of(e);
        }
    }
}
