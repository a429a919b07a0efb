package org.skep.shell.commands.node;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutConverter;
import org.skep.control.Control;
import org.skep.control.ManagerSummary;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RaftMemberStatus.Reachability;
import org.skep.protocol.value.GoDuration;
import org.skep.shell.commands.Confirmation;
import org.skep.shell.commands.progress.WaitLoop;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Promotes or demotes nodes, and shows the progress. */
public final class RoleChange {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(1);

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Fail if a node lacks the new role after this time (default: wait up to 1m, and do not fail)",
            converter = TimeoutConverter.class)
    private Duration timeout;

    @Mixin
    private DetachOption detach = new DetachOption();

    /** @param reason why the change has not finished; may be empty */
    private record Progress(boolean finished, boolean down, String reason) {}

    /** Whether the node does not have its desired role yet. A promotion also lasts until the node is a Raft voter. */
    public static boolean isInProgress(Node node) {
        NodeRole desired = node.getSpec().getDesiredRole();
        boolean isVoter = node.hasManagerStatus() && node.getManagerStatus().getReachability() != Reachability.UNKNOWN;
        return node.getRole() != desired || desired == NodeRole.NODE_ROLE_MANAGER && !isVoter;
    }

    /** Changes the role of each node, and continues after failures. A node that already has the role is an error. */
    Outcome run(Control control, List<String> references, NodeRoleArgument role, boolean force, Session session)
            throws InterruptedException {
        Node self = control.nodes().get("self");
        Predicate<String> isSelf = reference -> reference.equals("self")
                || reference.equals(self.getDescription().getHostname())
                || !reference.isEmpty() && self.getId().startsWith(reference);
        if (role == NodeRoleArgument.WORKER && references.stream().anyMatch(isSelf)) {
            confirmOwnDemotion(control, self, session);
        }
        // A worker cannot change other nodes, so this node is last.
        List<String> ordered =
                references.stream().sorted(Comparator.comparing(isSelf::test)).toList();
        return Outcome.each(ordered, reference -> {
            int managers = control.clusters().managers().getManagersCount();
            Node changed = NodeEdits.update(control, reference, force, spec -> {
                if (spec.getDesiredRole() == role.role()) {
                    throw SkepException.state("ROLE_UNCHANGED", "node " + reference + " is already a " + role, "");
                }
                spec.setDesiredRole(role.role());
            });
            if (detach.isSet()) {
                return Outcome.text("Node " + reference + " is becoming a " + role + ".");
            }
            boolean own = changed.getId().equals(self.getId());
            Progress progress = await(control, changed, role, own, session);
            if (!progress.finished()) {
                return Outcome.text("Node " + reference + " is not a " + role + " yet" + explain(progress)
                        + ". The change continues in the background.");
            }
            session.err()
                    .println(Names.of(changed) + ": is a " + role + ". "
                            + (own ? remainingTolerance(managers - 1) : faultTolerance(control)));
            return Outcome.text(
                    role == NodeRoleArgument.MANAGER
                            ? "Node " + reference + " promoted to a manager in the swarm."
                            : "Manager " + reference + " demoted in the swarm.");
        });
    }

    /** Does not ask on the last manager, whose demotion fails. */
    static void confirmOwnDemotion(Control control, Node self, Session session) throws InterruptedException {
        String others = control.nodes().list().stream()
                .filter(node -> !node.getId().equals(self.getId())
                        && node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER)
                .map(Names::of)
                .sorted()
                .collect(Collectors.joining(", "));
        if (!others.isEmpty()) {
            new Confirmation(session)
                    .requireAtPrompt("This session cannot manage the swarm after the demotion. First make sure that"
                            + " you can log in to another manager (" + others + "); see the setting ssh-addr.");
        }
    }

    private Progress await(Control control, Node node, NodeRoleArgument role, boolean isSelf, Session session) {
        String name = Names.of(node);
        String continues = "the change continues in the background; see \"node ls\"";
        AtomicReference<String> printed = new AtomicReference<>();
        Progress last;
        try {
            last = WaitLoop.every(POLL_INTERVAL, () -> progress(control, node.getId(), role, isSelf))
                    .timeout(timeout == null ? DEFAULT_WAIT : timeout)
                    .progress(progress -> {
                        if (!progress.finished() && !progress.reason().equals(printed.getAndSet(progress.reason()))) {
                            session.err().println(name + ": becoming a " + role + explain(progress));
                        }
                    })
                    .until(progress -> progress.finished() || progress.down() && timeout == null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "node " + name + " is not a " + role + " yet", continues);
        }
        if (!last.finished() && timeout != null) {
            throw SkepException.state(
                    "TIMEOUT",
                    "node " + name + " is not a " + role + " after " + GoDuration.print(timeout) + explain(last),
                    continues);
        }
        return last;
    }

    private static String explain(Progress progress) {
        return progress.reason().isEmpty() ? "" : "; " + progress.reason();
    }

    private static Progress progress(Control control, String nodeId, NodeRoleArgument role, boolean isSelf) {
        Node node;
        try {
            node = control.nodes().get(nodeId);
        } catch (SkepException e) {
            if (Thread.currentThread().isInterrupted() || e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            // A worker cannot read the state. Other errors are temporary, for example while the leader changes.
            return new Progress(isSelf && e.code().equals(ErrorCodes.NOT_A_MANAGER), false, e.getMessage());
        }
        if (node.getSpec().getDesiredRole() != role.role()) {
            throw SkepException.state(
                    "ROLE_CHANGED",
                    "another command has changed the role of node " + Names.of(node),
                    "see \"node ls\"");
        }
        String message = node.getStatus().getMessage();
        return new Progress(
                !isInProgress(node),
                node.getStatus().getState() == NodeStatus.State.DOWN,
                // The step of the role change, such as "is waiting ...", may follow a message about the node's
                // heartbeats.
                message.replaceFirst("(^|; )(?=(is|must|cannot) )", "$1the node "));
    }

    private static String faultTolerance(Control control) {
        try {
            return ManagerSummary.of(control.clusters().managers());
        } catch (SkepException e) {
            return "Cannot read the status of the managers: " + e.getMessage();
        }
    }

    /** A worker cannot read the status of the managers. */
    private static String remainingTolerance(int managers) {
        return "Remaining managers: " + managers + ", of which " + (managers - 1) / 2 + " can fail.";
    }
}
