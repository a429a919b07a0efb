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
import org.skep.shell.commands.completion.WorkerNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code node promote}: turns workers into managers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node promote")
@Needs(Permission.MANAGE_NODES)
@Command(name = "promote", description = "Promote one or more nodes to manager in the swarm")
public final class NodePromote implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "NODE",
            description = "Node host names or IDs",
            completionCandidates = WorkerNames.class)
    private List<String> nodes;

    @Mixin
    private RoleChange change = new RoleChange();

    private final Control control;

    @Activate
    public NodePromote(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return change.run(control, nodes, NodeRoleArgument.MANAGER, false, session);
    }
}
