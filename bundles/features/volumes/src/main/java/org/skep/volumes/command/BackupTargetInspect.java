package org.skep.volumes.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.FormatOption;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.VolumeBackupTree;
import org.skep.protocol.volume.BackupTarget;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code backup-target inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup-target inspect")
@Needs(Permission.READ)
@Command(name = "inspect", description = "Display detailed information on one or more backup targets")
public final class BackupTargetInspect implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "TARGET",
            description = "Target names",
            completionCandidates = BackupTargetNames.class)
    private List<String> names;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Control control;

    @Activate
    public BackupTargetInspect(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        List<BackupTarget> targets = BackupTargetLs.targets(control);
        return format.print(
                names,
                name -> targets.stream()
                        .filter(target -> target.getName().equals(name))
                        .findFirst()
                        .map(VolumeBackupTree::of)
                        .orElseThrow(
                                () -> SkepException.state(ErrorCodes.NOT_FOUND, "no such backup target: " + name, "")));
    }
}
