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
import org.skep.api.command.Validatable;
import org.skep.command.support.FormatOption;
import org.skep.command.support.completion.NodeNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.NodeTree;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code node inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node inspect")
@Needs(Permission.READ)
@Command(name = "inspect", description = "Display detailed information on one or more nodes")
public final class NodeInspect implements ShellCommand, Validatable {

    @Parameters(
            arity = "1..*",
            paramLabel = "self|NODE",
            description = "Node host names or IDs",
            completionCandidates = NodeNames.class)
    private List<String> nodes;

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(names = "--pretty", description = "Print the information in a human friendly format")
    private boolean pretty;

    private final Control control;

    @Activate
    public NodeInspect(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        format.checkPretty(pretty);
    }

    @Override
    public Outcome run(Session session) {
        return pretty
                ? Outcome.each(
                        nodes, node -> NodePrettyPrinter.print(control.nodes().get(node)))
                : format.print(nodes, node -> NodeTree.of(control.nodes().get(node)));
    }
}
