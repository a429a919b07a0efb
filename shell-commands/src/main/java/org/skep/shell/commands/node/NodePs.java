package org.skep.shell.commands.node;

import java.time.InstantSource;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.completion.NodeNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.commands.listing.TaskListing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code node ps}: lists the tasks of nodes, by default those of this node. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node ps")
@Needs(Permission.READ)
@StackScoped
@Command(name = "ps", description = "List tasks running on one or more nodes")
public final class NodePs implements ShellCommand {

    @Parameters(
            arity = "0..*",
            paramLabel = "NODE",
            description = "Node host names or IDs (default self)",
            completionCandidates = NodeNames.class)
    private List<String> nodes = List.of("self");

    @Mixin
    private TaskListing listing = new TaskListing();

    private final Control control;
    private final MemoryBudget budget;
    private final InstantSource clock;

    @Activate
    public NodePs(@Reference Control control, @Reference MemoryBudget budget) {
        this(control, budget, InstantSource.system());
    }

    NodePs(Control control, MemoryBudget budget, InstantSource clock) {
        this.control = control;
        this.budget = budget;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        return listing.print(
                control,
                budget,
                nodes,
                node -> control.tasks().onNode(control.nodes().get(node).getId()),
                clock.instant());
    }
}
