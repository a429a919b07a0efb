package org.skep.backups.command;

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
import org.skep.api.swarm.Swarm;
import org.skep.backups.state.BackupJob;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.feature.RetentionOptions;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.server.ManagerStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code backup-target verify}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup-target verify")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "verify",
        description = {
            "Test that the backups in a target can be restored",
            "Checks the repositories, opens the newest state, and restores each volume into scratch space."
        })
public final class BackupTargetVerify implements ShellCommand {

    @Parameters(
            paramLabel = "TARGET",
            description = "Name of the target",
            completionCandidates = BackupTargetNames.class)
    private String target;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final Swarm swarm;
    private final ManagerStore store;

    @Activate
    public BackupTargetVerify(@Reference Swarm swarm, @Reference ManagerStore store) {
        this.swarm = swarm;
        this.store = store;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return new JobRequest(swarm, store, new BackupJob(BackupJob.Kind.VERIFY, target), detach, timeout)
                .run(new RetentionOptions(), session);
    }
}
