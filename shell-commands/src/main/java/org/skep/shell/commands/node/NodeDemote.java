package org.skep.shell.commands.node;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.completion.ManagerNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code node demote}: turns managers into workers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node demote")
@Needs(Permission.MANAGE_NODES)
@Command(name = "demote", description = "Demote one or more nodes from manager in the swarm")
public final class NodeDemote implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "NODE",
            description = "Node host names or IDs",
            completionCandidates = ManagerNames.class)
    private List<String> nodes;

    @Option(
            names = {"-f", "--force"},
            description = "Demote even if the node has the last copy of an image, a plug-in or a release")
    private boolean force;

    @Mixin
    private RoleChange change = new RoleChange();

    private final Control control;

    @Activate
    public NodeDemote(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return change.run(control, nodes, NodeRoleArgument.WORKER, force, session);
    }
}
