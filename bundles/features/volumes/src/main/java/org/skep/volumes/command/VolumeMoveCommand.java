package org.skep.volumes.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.TimeoutOption;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.completion.VolumeNames;
import org.skep.command.support.progress.Interruptions;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.control.InterruptionPlan;
import org.skep.protocol.control.MoveVolumeRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code volume move}: moves a volume's data, and the tasks that use it, to another node. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume move")
@Needs(Permission.MANAGE_VOLUMES)
@Command(
        name = "move",
        description = {
            "Move a volume to another node",
            "Copies the data while its task runs, stops the task, copies the changes, and starts the task on that node."
        })
public final class VolumeMoveCommand implements ShellCommand {
    @Parameters(paramLabel = "VOLUME", description = "Volume name", completionCandidates = VolumeNames.class)
    private String reference;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "NODE",
            completionCandidates = NodeNames.class,
            description = "Node host name or ID")
    private String node;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Option(names = "--dry-run", description = "Show the services that would be interrupted, without moving")
    private boolean dryRun;

    private final Control control;

    @Activate
    public VolumeMoveCommand(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        MoveVolumeRequest request = MoveVolumeRequest.newBuilder()
                .setReference(reference)
                .setNode(node)
                .build();
        InterruptionPlan plan = control.leader().call(leader -> leader.planVolumeMove(request));
        if (dryRun) {
            return Interruptions.describe(plan);
        }
        // The plan also names the data that does not move.
        plan.getLinesList().forEach(session.err()::println);
        List<Volume> group =
                control.leader().call(leader -> leader.moveVolume(request)).getVolumesList();
        if (group.isEmpty()) {
            return Outcome.text("Volume " + reference + " is already on node " + node + ".");
        }
        List<String> names = group.stream().map(Names::of).toList();
        if (!detach.isSet()) {
            timeout.await(
                    "the move of volume " + reference,
                    "volume ls",
                    () -> new VolumeMoveProgress(control, session).await(group, node));
        }
        return Outcome.text(String.join("\n", names));
    }
}
