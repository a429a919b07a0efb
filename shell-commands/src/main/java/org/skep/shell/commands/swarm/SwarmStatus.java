package org.skep.shell.commands.swarm;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.FormatOption;
import org.skep.command.support.KeyValueLayout;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Node;
import org.skep.protocol.control.Managers;
import org.skep.shell.commands.node.RoleChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code swarm status}: shows the managers' Raft status and the swarm's fault tolerance. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm status")
@Needs(Permission.READ)
@Command(name = "status", description = "Show the status of the managers and the swarm's fault tolerance")
public final class SwarmStatus implements ShellCommand {

    @Mixin
    private FormatOption format = new FormatOption();

    private final SwarmLifecycle swarm;
    private final Control control;

    @Activate
    public SwarmStatus(@Reference SwarmLifecycle swarm, @Reference Control control) {
        this.swarm = swarm;
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        SwarmLifecycle.Status status = swarm.status();
        // A manager can report the Raft status even without a leader, so only the states LOCKED and ERROR are excluded.
        if (status.manager()
                && status.state() != SwarmLifecycle.State.LOCKED
                && status.state() != SwarmLifecycle.State.ERROR) {
            Managers managersStatus = control.clusters().managers();
            ManagerStatusReport report = new ManagerStatusReport(
                    status, managersStatus, managersStatus.getLeader().isEmpty() ? List.of() : nodesChangingRole());
            // copy() returns the applied index and the digest of this manager's copy of the cluster state.
            return format.isSet() ? format.print(report.tree(control.copy())) : report.print();
        }
        if (format.isSet()) {
            return format.print(tree(status));
        }
        return new KeyValueLayout()
                .field("Swarm", status.state().name().toLowerCase(Locale.ROOT))
                .optionalField("Cluster ID", status.clusterId())
                .optionalField("This node", status.nodeId())
                .optionalField("Error", status.error())
                .optionalField(
                        "Managers",
                        status.managers().stream()
                                .map(Endpoint::toString)
                                .sorted()
                                .collect(Collectors.joining(", ")))
                .field("What to do", advice(status))
                .outcome();
    }

    /**
     * Returns the nodes whose promotion or demotion is in progress. Listing nodes requires a leader, so this returns an
     * empty list if the request fails.
     */
    private List<Node> nodesChangingRole() {
        try {
            return control.nodes().list().stream()
                    .filter(RoleChange::isInProgress)
                    .filter(node -> !node.getStatus().getMessage().isEmpty())
                    .toList();
        } catch (SkepException e) {
            return List.of();
        }
    }

    private static Map<String, Object> tree(SwarmLifecycle.Status status) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("LocalNodeState", status.state().name().toLowerCase(Locale.ROOT));
        tree.put("ClusterID", status.clusterId());
        tree.put("NodeID", status.nodeId());
        tree.put("Error", status.error());
        tree.put(
                "Managers",
                status.managers().stream().map(Endpoint::toString).sorted().toList());
        return tree;
    }

    private static String advice(SwarmLifecycle.Status status) {
        return switch (status.state()) {
            case INACTIVE -> "run 'swarm init' to create a swarm, or 'swarm join' to join one";
            case LOCKED -> "unlock this manager with 'swarm unlock'";
            case PENDING -> "wait until this node has joined, or cancel with 'swarm leave --force'";
            case ERROR -> status.remedy();
            case ACTIVE -> "this node is a worker: run this command on a manager";
        };
    }
}
