package org.skep.shell.commands.node;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.NodeTree;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.RaftMemberStatus;
import org.skep.protocol.control.RootCertificateRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code node ls}: lists all nodes, and marks this node with an asterisk. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"node ls", "node list"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "ls", description = "List nodes in the swarm")
public final class NodeLs implements ShellCommand {

    private static final FilterKeys<Node> FILTER_KEYS = new FilterKeys<Node>()
            .prefix("id", Node::getId)
            .label("label", node -> node.getDescription().getEngine().getLabelsMap())
            .oneOf(
                    "membership",
                    List.of("accepted", "pending"),
                    (node, value) -> (node.getSpec().getMembership() == NodeSpec.Membership.ACCEPTED)
                            == value.equals("accepted"))
            .prefix("name", node -> node.getDescription().getHostname())
            .label("node.label", node -> node.getSpec().getAnnotations().getLabelsMap())
            .oneOf(
                    "role",
                    List.of("manager", "worker"),
                    (node, role) -> NodeTree.role(node.getRole()).equals(role));

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption(() -> FILTER_KEYS);

    private final Control control;
    private final SwarmLifecycle swarm;

    @Activate
    public NodeLs(@Reference Control control, @Reference SwarmLifecycle swarm) {
        this.control = control;
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) {
        Predicate<Node> matches = filter.toPredicate(FILTER_KEYS);
        String localNodeId = swarm.membership().nodeId();
        List<Node> nodes = control.nodes().list().stream()
                .filter(matches)
                .sorted(Comparator.<Node, String>comparing(
                                node -> node.getDescription().getHostname(), new NaturalOrder())
                        .thenComparing(Node::getId))
                .toList();
        // Only the TLS STATUS column needs the root certificate, and only --format can show that column.
        String clusterRootCa = options.format().isEmpty() ? "" : rootCertificate();
        // The table of a healthy swarm has Docker's columns.
        Function<Node, Object> problem = node -> node.getDescription().getProblem();
        boolean healthy = nodes.stream().map(problem).allMatch(""::equals);
        List<Column<Node>> columns = List.of(
                Column.hidden("ID", "ID", Node::getId),
                Column.of("ID", "", node -> node.getId() + (node.getId().equals(localNodeId) ? " *" : "")),
                Column.of("HOSTNAME", "Hostname", node -> node.getDescription().getHostname()),
                Column.of(
                        "STATUS",
                        "Status",
                        node -> TableText.capitalize(node.getStatus().getState().name())),
                Column.of(
                        "AVAILABILITY",
                        "Availability",
                        node -> TableText.capitalize(
                                node.getSpec().getAvailability().name())),
                Column.of("MANAGER STATUS", "ManagerStatus", NodeLs::managerStatus),
                Column.of(
                        "ENGINE VERSION",
                        "EngineVersion",
                        node -> node.getDescription().getEngine().getEngineVersion()),
                healthy ? Column.hidden("PROBLEM", "Problem", problem) : Column.of("PROBLEM", "Problem", problem),
                Column.hidden("SELF", "Self", node -> node.getId().equals(localNodeId)),
                Column.hidden("TLS STATUS", "TLSStatus", node -> tlsStatus(node, clusterRootCa)));
        return Outcome.table(columns, nodes, options);
    }

    private String rootCertificate() {
        try {
            return control.leader()
                    .call(leader -> leader.getRootCertificate(RootCertificateRequest.getDefaultInstance()))
                    .getPem()
                    .strip();
        } catch (SkepException e) {
            return "";
        }
    }

    private static String tlsStatus(Node node, String clusterRootCa) {
        String nodeTrustRoot =
                node.getDescription().getTlsInfo().getTrustRoot().toStringUtf8().strip();
        if (clusterRootCa.isEmpty() || nodeTrustRoot.isEmpty()) {
            return "Unknown";
        }
        return nodeTrustRoot.equals(clusterRootCa) ? "Ready" : "Needs Rotation";
    }

    private static String managerStatus(Node node) {
        if (!node.hasManagerStatus()) {
            return "";
        }
        ManagerStatus status = node.getManagerStatus();
        if (status.getLeader()) {
            return "Leader";
        }
        // Reachability is UNKNOWN while a new manager is still a non-voter that catches up with the Raft log.
        return status.getReachability() == RaftMemberStatus.Reachability.UNKNOWN
                ? "Joining"
                : TableText.capitalize(status.getReachability().name());
    }
}
