package org.skep.volumes.command;

import java.time.Instant;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.value.HumanDurations;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code backup-target ls}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"backup-target ls", "backup-target list"})
@Needs(Permission.READ)
@Command(name = "ls", description = "List targets for backups")
public final class BackupTargetLs implements ShellCommand {

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    @Activate
    public BackupTargetLs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        Instant now = Instant.now();
        List<Column<BackupTarget>> columns = List.of(
                Column.of("NAME", "Name", BackupTarget::getName),
                Column.of("REPOSITORY", "Repository", BackupTarget::getRepository),
                Column.of("CREATED", "CreatedAt", target -> HumanDurations.ago(target.getCreatedAt(), now)));
        return Outcome.table(columns, targets(control), options);
    }

    static List<BackupTarget> targets(Control control) {
        return control.leader()
                .list(
                        leader -> leader.listBackupTargets(ListRequest.getDefaultInstance()),
                        BackupTargetList::getTargetsList);
    }
}
