package org.skep.node.join;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.node.Departure;
import org.skep.api.runtime.NodeRuntime;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.node.lifecycle.LocalRoleController;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.lifecycle.NodeLifecycle;
import org.skep.node.lifecycle.NodeTimeouts;
import org.skep.node.state.NodeRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes this node from its swarm. */
public record SwarmLeaver(
        BundleContext context,
        NodeLifecycle lifecycle,
        ManagerServices services,
        LocalRoleController roleController,
        NodeTimeouts timeouts) {

    private static final Logger LOG = LoggerFactory.getLogger(SwarmLeaver.class);

    /**
     * The services that must clean up when this node leaves.
     *
     * @param hooks the leave hooks of other bundles
     * @param runtime null if no runtime is installed
     */
    public record CleanupTargets(List<Departure> hooks, NodeRuntime runtime) {}

    /** @return the directory of the images that were kept */
    public Optional<Path> leave(boolean force, CleanupTargets targets) throws InterruptedException {
        roleController.pause();
        try {
            lifecycle.membershipLock().lockInterruptibly();
            try {
                return leaveNow(force, targets);
            } finally {
                lifecycle.membershipLock().unlock();
            }
        } finally {
            roleController.resume();
        }
    }

    private Optional<Path> leaveNow(boolean force, CleanupTargets targets) throws InterruptedException {
        if (lifecycle.state().record().isPresent() && lifecycle.state().member().isEmpty()) {
            // An earlier attempt to leave failed while deleting the state, so finish the deletion.
            lifecycle.discardIncompleteState();
            lifecycle.state().checkUsable();
            return Optional.empty();
        }
        // A node with damaged keys can only recover by leaving with --force.
        boolean damaged = !lifecycle.state().error().isEmpty();
        NodeRecord node = force && damaged
                ? lifecycle.state().member().orElseGet(lifecycle::requireMember)
                : lifecycle.requireMember();
        long otherManagers = lifecycle.knownManagers().all().stream()
                .filter(manager -> !manager.nodeId().equals(node.nodeId()))
                .count();
        // A demoted node has a manager certificate until the renewal ends, but has no vote and no manager components.
        boolean alreadyDemoted =
                roleController.isAssignedWorkerRole() && !lifecycle.conditions().isManagerActive();
        if (!force && (lifecycle.locked() || lifecycle.isManager() && !alreadyDemoted)) {
            throw QuorumImpact.forceRequired(services.consensus(), otherManagers);
        }
        boolean lastManager =
                services.consensus().map(status -> status.members().size() <= 1).orElse(otherManagers == 0);
        // Only the demotion checks that the other managers have this manager's images.
        boolean demoted = lifecycle.conditions().isManagerActive() && stepDown(node);
        Optional<Path> keptImages = demoted || lastManager ? Optional.empty() : keepImages(node);
        // From here on, leaving cannot be undone. An interrupt stops the wait for the cleanup, but the node still
        // leaves.
        boolean interrupted = false;
        String hookFailures;
        try {
            hookFailures = new LeaveCleanup(timeouts.leaveCleanup()).runHooks(targets.hooks());
        } catch (InterruptedException e) {
            interrupted = true;
            hookFailures = "the wait for the tasks to stop was interrupted";
        }
        boolean allTasksRemoved = deleteState(targets.runtime());
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!hookFailures.isEmpty() && !allTasksRemoved) {
            throw SkepException.resource(
                    "TASKS_LEFT_BEHIND",
                    "this node has left the swarm, but not all of its tasks could be removed: " + hookFailures,
                    "remove the remaining containers or processes in the runtime",
                    null);
        }
        return keptImages;
    }

    private Optional<Path> keepImages(NodeRecord node) {
        try {
            Optional<Path> kept = lifecycle.state().keepImages(node.nodeId());
            kept.ifPresent(path -> LOG.warn("Kept images in {}, because the other managers may have no copy", path));
            return kept;
        } catch (IOException e) {
            throw SkepException.resource(
                    "STATE_UNWRITABLE",
                    "cannot keep this manager's images: " + IoReasons.of(e),
                    "move \"images\" out of the state directory, and try again",
                    e);
        }
    }

    /**
     * Requests this manager's demotion, if the swarm has a leader and other managers. Without the demotion, the node
     * would remain a Raft voter that never votes.
     *
     * @return whether the leader accepted the demotion
     */
    private boolean stepDown(NodeRecord node) throws InterruptedException {
        boolean canStepDown = services.consensus()
                .filter(status ->
                        status.leader().isPresent() && status.members().size() > 1)
                .isPresent();
        // Look up the Control API here. A component reference would be circular, because the Control API depends on
        // this component.
        ServiceReference<Control> reference = canStepDown ? context.getServiceReference(Control.class) : null;
        Control control = reference == null ? null : context.getService(reference);
        if (control == null) {
            return false;
        }
        try {
            long deadline = System.nanoTime() + timeouts.stepDown().toNanos();
            boolean accepted = new SelfDemotion(Principal.DAEMON.get(control::nodes), node.nodeId()).request(deadline);
            if (accepted && !services.await(roleController::isAssignedWorkerRole, deadline)) {
                LOG.warn("Timed out waiting for this manager's demotion; leaving anyway");
            }
            return accepted;
        } finally {
            context.ungetService(reference);
        }
    }

    /**
     * Stops this node's roles, removes the remaining tasks and deletes the node's swarm state.
     *
     * @return whether all tasks were removed
     */
    private boolean deleteState(NodeRuntime runtime) {
        try {
            lifecycle.state().markLeaving();
            lifecycle.conditions().deactivateRoles();
            boolean allTasksRemoved = removeRemainingTasks(runtime);
            lifecycle.conditions().unregisterAll();
            lifecycle.wipeState();
            roleController.reset();
            return allTasksRemoved;
        } catch (IOException e) {
            throw SkepException.resource(
                    "STATE_UNWRITABLE",
                    "cannot delete the swarm's state: " + IoReasons.of(e),
                    "try again, or restart the daemon",
                    e);
        }
    }

    private static boolean removeRemainingTasks(NodeRuntime runtime) {
        try {
            return LeaveCleanup.removeRemainingTasks(runtime);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
