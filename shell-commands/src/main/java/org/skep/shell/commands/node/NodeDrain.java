package org.skep.shell.commands.node;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.node.NodeEdits;
import org.skep.command.support.progress.Interruptions;
import org.skep.command.support.value.GoDurationConverter;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Task;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code node drain}: sets a node's availability to drain, and optionally waits until its tasks have moved. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node drain")
@Needs(Permission.MANAGE_NODES)
@Command(
        name = "drain",
        description = {
            "Drain a node",
            "The node's tasks move to other nodes in their update order, with their volumes. The node receives no new tasks."
        })
public final class NodeDrain implements ShellCommand, Validatable {

    @Parameters(paramLabel = "NODE", description = "Node host name or ID", completionCandidates = NodeNames.class)
    private String node;

    @Option(
            names = "--wait",
            description = "Wait until the tasks and their volumes have moved, and the replacements are healthy")
    private boolean wait;

    @Option(
            names = {"-d", "--detach"},
            description = "Exit immediately (default); --detach=false is the same as --wait")
    private Boolean detach;

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Maximum time to wait (default unlimited)",
            converter = GoDurationConverter.class)
    private Duration timeout;

    @Option(
            names = {"-f", "--force"},
            description = "Stop the tasks at once, and also the tasks whose volumes cannot move")
    private boolean force;

    @Option(
            names = "--dry-run",
            description = "Show the services that would be interrupted, without draining or checking images")
    private boolean dryRun;

    private final Control control;
    private final InstantSource clock;
    private CommandSpec command;

    @Activate
    public NodeDrain(@Reference Control control) {
        this(control, InstantSource.system());
    }

    NodeDrain(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
    }

    @Override
    public void validate() {
        if (dryRun && force) {
            throw new ParameterException(
                    command.commandLine(), "--dry-run cannot be used with --force, which stops all tasks");
        }

        if (timeout != null && !waits()) {
            throw new ParameterException(command.commandLine(), "--timeout requires --wait");
        }
    }

    private boolean waits() {
        return wait || Boolean.FALSE.equals(detach);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {

        if (dryRun) {
            String id = control.nodes().get(node).getId();
            return Interruptions.describe(control.leader().call(leader -> leader.planDrain(LeaderStub.reference(id))));
        }
        List<Task> tasks =
                waits() ? control.tasks().onNode(control.nodes().get(node).getId()) : List.of();
        Node drained = NodeEdits.update(
                control,
                node,
                spec -> spec.setAvailability(NodeSpec.Availability.DRAIN)
                        .setForceDrain(force || spec.getForceDrain() && !spec.getKeepVolumes())
                        .clearKeepVolumes());
        if (waits()) {
            new DrainProgress(control, clock, session).await(drained, node, tasks, Optional.ofNullable(timeout));
        }
        return Outcome.text(node);
    }
}
