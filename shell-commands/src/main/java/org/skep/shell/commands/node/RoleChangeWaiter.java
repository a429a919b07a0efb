package org.skep.shell.commands.node;

import java.time.Duration;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.value.GoDuration;
import org.skep.rules.NodeRoles;

/** Waits for one promotion or demotion, and prints its progress. */
final class RoleChangeWaiter {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A node retries every two seconds, so an error that lasts this long is not left over from an earlier attempt. */
    private static final Duration ERROR_GRACE_PERIOD = Duration.ofSeconds(5);

    /** A node whose daemon has just started is still marked as down. */
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final String CONTINUES = "the change continues in the background; see \"swarm status\"";

    private final Control control;
    private final Node before;
    private final String name;
    private final NodeRoleArgument role;
    private final boolean isSelf;
    private final Session session;
    private final long startedAt = System.nanoTime();

    /** Why the change had not finished at the last poll. */
    private String reason = "";

    private Optional<String> printedReason = Optional.empty();

    /** The last {@link System#nanoTime} at which the node reported no error. */
    private long errorFreeAt = System.nanoTime();

    /** @param before the node before the change was requested */
    RoleChangeWaiter(Control control, Node before, NodeRoleArgument role, boolean isSelf, Session session) {
        this.control = control;
        this.before = before;
        this.name = Names.of(before);
        this.role = role;
        this.isSelf = isSelf;
        this.session = session;
    }

    /** @throws SkepException unless the node has the role */
    void await(Duration timeout) {
        try {
            if (!WaitLoop.every(POLL_INTERVAL, this::poll).timeout(timeout).until(finished -> finished)) {
                throw SkepException.state(
                        "TIMEOUT",
                        "node " + name + " is not a " + role + " after " + GoDuration.print(timeout) + explain(),
                        CONTINUES);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "node " + name + " is not a " + role + " yet", CONTINUES);
        }
    }

    /** Returns whether the change has finished. */
    private boolean poll() {
        Node node;
        try {
            node = control.nodes().get(before.getId());
        } catch (SkepException e) {
            if (Thread.currentThread().isInterrupted() || e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            if (!e.code().equals(ErrorCodes.NOT_A_MANAGER)) {
                // Such errors are expected while the leader changes, so only a timeout reports them.
                reason = e.getMessage();
                return false;
            }
            if (isSelf && role == NodeRoleArgument.WORKER) {
                return true;
            }
            throw SkepException.state(
                    ErrorCodes.NOT_A_MANAGER,
                    "cannot follow the " + (role == NodeRoleArgument.MANAGER ? "promotion" : "demotion") + " of node "
                            + name + ": this node is no longer a manager",
                    CONTINUES + " on a manager");
        }
        if (node.getSpec().getDesiredRole() != role.role()) {
            throw SkepException.state(
                    "ROLE_CHANGED", "another command has changed the role of node " + name, "see \"node ls\"");
        }
        if (role == NodeRoleArgument.WORKER
                && NodeRoles.isDemotionUnconfirmed(node)
                && node.getStatus().getState() == NodeStatus.State.DOWN) {
            if (System.nanoTime() - startedAt < RECONNECT_TIMEOUT.toNanos()) {
                reason = "the node is down";
                printProgress();
                return false;
            }
            session.err()
                    .println(
                            "warning: node " + name + " cannot be reached. The node no longer counts toward the quorum,"
                                    + " and deletes its manager state when it reconnects.");
            return true;
        }
        if (!RoleChange.isInProgress(node)) {
            return true;
        }
        // The step of the role change, such as "is waiting ...", may follow a message about the node's heartbeats.
        reason = node.getStatus().getMessage().replaceFirst("(^|; )(?=(is|must|cannot) )", "$1the node ");
        printProgress();
        if (role == NodeRoleArgument.MANAGER && node.getStatus().getState() == NodeStatus.State.DOWN) {
            throw SkepException.state(
                    ErrorCodes.NODE_DOWN,
                    "node " + name + " is down, and is not a manager yet" + explain(),
                    "start the node, or cancel the promotion with \"node demote " + name + "\"");
        }
        checkError(node.getDescription().getRoleChangeError());
        return false;
    }

    private void checkError(String error) {
        if (error.isEmpty()) {
            errorFreeAt = System.nanoTime();
        } else if (System.nanoTime() - errorFreeAt > ERROR_GRACE_PERIOD.toNanos()) {
            boolean promotion = role == NodeRoleArgument.MANAGER;
            throw SkepException.state(
                    "ROLE_CHANGE_FAILED",
                    "cannot " + (promotion ? "promote" : "demote") + " node " + name + ": " + error,
                    "the node keeps trying: remove the cause and repeat this command"
                            + (promotion ? ", or cancel the promotion with \"node demote " + name + "\"" : ""));
        }
    }

    private void printProgress() {
        if (!printedReason.equals(Optional.of(reason))) {
            printedReason = Optional.of(reason);
            session.err().println(name + ": becoming a " + role + explain());
        }
    }

    private String explain() {
        return reason.isEmpty() ? "" : "; " + reason;
    }
}
