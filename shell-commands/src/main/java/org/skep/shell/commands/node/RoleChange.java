package org.skep.shell.commands.node;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutConverter;
import org.skep.command.support.Confirmation;
import org.skep.command.support.node.NodeEdits;
import org.skep.control.Control;
import org.skep.control.ManagerSummary;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RaftMemberStatus.Reachability;
import org.skep.rules.NodeRoles;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Promotes or demotes nodes, and shows the progress. */
public final class RoleChange {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Fail if a node lacks the new role after this time (default: 1m)",
            converter = TimeoutConverter.class)
    private Duration timeout = DEFAULT_TIMEOUT;

    @Mixin
    private DetachOption detach = new DetachOption();

    /**
     * Whether the node does not have its desired role yet. A promotion also lasts until the node is a Raft voter, and a
     * demotion until the node has confirmed the change or is down.
     */
    public static boolean isInProgress(Node node) {
        NodeRole desired = node.getSpec().getDesiredRole();
        if (node.getRole() != desired) {
            return true;
        }
        return desired == NodeRole.NODE_ROLE_MANAGER
                ? !node.hasManagerStatus() || node.getManagerStatus().getReachability() == Reachability.UNKNOWN
                : NodeRoles.isDemotionUnconfirmed(node) && node.getStatus().getState() != NodeStatus.State.DOWN;
    }

    /** Changes the role of each node, and continues after failures. An unfinished change to the role is awaited. */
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
            Node before = control.nodes().get(reference);
            if (before.getSpec().getDesiredRole() == role.role() && !isInProgress(before)) {
                return Outcome.text("Node " + reference + " is already a " + role + ".");
            }
            NodeEdits.update(control, before.getId(), force, spec -> spec.setDesiredRole(role.role()));
            if (detach.isSet()) {
                return Outcome.text("Node " + reference + " is becoming a " + role + ".");
            }
            boolean own = before.getId().equals(self.getId());
            await(control, before, role, own, session);
            session.err()
                    .println(Names.of(before) + ": is a " + role + ". "
                            + (own && role == NodeRoleArgument.WORKER
                                    ? remainingTolerance(managers - 1)
                                    : faultTolerance(control)));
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

    /**
     * Waits until the node has the role, unless the command is detached.
     *
     * @param before the node before the change was requested
     */
    void await(Control control, Node before, NodeRoleArgument role, boolean isSelf, Session session) {
        if (!detach.isSet()) {
            new RoleChangeWaiter(control, before, role, isSelf, session).await(timeout);
        }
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
