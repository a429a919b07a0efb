package org.skep.volumes.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.ObjectRemover;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.volume.RemoveBackupTargetRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup-target rm}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"backup-target rm", "backup-target remove"})
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "rm",
        description = {
            "Remove one or more backup targets",
            "The snapshots are kept, but the swarm deletes its copy of the password."
        })
public final class BackupTargetRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "TARGET",
            description = "Target names",
            completionCandidates = BackupTargetNames.class)
    private List<String> names;

    @Option(
            names = {"-f", "--force"},
            description = "Remove the target even if volumes or schedules use it")
    private boolean force;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;

    @Activate
    public BackupTargetRm(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        List<String> selected = ifExists.select(
                names, name -> BackupTargetCreate.find(control, name).isPresent());
        return new ObjectRemover(force)
                .removeEach(
                        selected,
                        name -> control.leader()
                                .call(leader -> leader.removeBackupTarget(RemoveBackupTargetRequest.newBuilder()
                                        .setName(name)
                                        .setForce(force)
                                        .build())));
    }
}
