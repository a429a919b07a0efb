package org.skep.shell.commands.node;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.node.NodeEdits;
import org.skep.command.support.value.KeyValue;
import org.skep.command.support.value.LabelConverter;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code node update}: changes the availability, role or labels of a node. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node update")
@Needs(Permission.MANAGE_NODES)
@Command(name = "update", description = "Update a node")
public final class NodeUpdate implements ShellCommand {

    @Parameters(paramLabel = "NODE", description = "Node host name or ID", completionCandidates = NodeNames.class)
    private String node;

    @Option(
            names = "--availability",
            paramLabel = "AVAILABILITY",
            description = "Availability of the node: ${COMPLETION-CANDIDATES}")
    private NodeAvailability availability;

    @Option(names = "--role", paramLabel = "ROLE", description = "Role of the node: ${COMPLETION-CANDIDATES}")
    private NodeRoleArgument role;

    @Recorded
    @Option(
            names = "--label-add",
            paramLabel = "KEY=VALUE",
            description = "Add or update a node label",
            converter = LabelConverter.class)
    private List<KeyValue> labelsToAdd = List.of();

    @Recorded
    @Option(names = "--label-rm", paramLabel = "KEY", description = "Remove a node label if it exists")
    private List<String> labelsToRemove = List.of();

    @Mixin
    private RoleChange change = new RoleChange();

    private final Control control;

    @Activate
    public NodeUpdate(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (role == null) {
            update();
            return Outcome.text(node);
        }
        Node self = control.nodes().get("self");
        Node before = control.nodes().get(node);
        boolean isSelf = before.getId().equals(self.getId());
        if (role == NodeRoleArgument.WORKER && isSelf) {
            RoleChange.confirmOwnDemotion(control, self, session);
        }
        update();
        change.await(control, before, role, isSelf, session);
        return Outcome.text(node);
    }

    private void update() {
        NodeEdits.update(control, node, spec -> {
            if (availability != null) {
                spec.setAvailability(availability.toSpec());
            }
            if (role != null) {
                spec.setDesiredRole(role.role());
            }
            labelsToRemove.forEach(spec.getAnnotationsBuilder()::removeLabels);
            spec.getAnnotationsBuilder().putAllLabels(KeyValue.toMap(labelsToAdd));
        });
    }
}
