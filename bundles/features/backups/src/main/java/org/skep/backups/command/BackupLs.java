package org.skep.backups.command;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.feature.TargetAccessOptions;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code backup ls}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"backup ls", "backup list"})
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "ls",
        description = {
            "List the backups of the swarm in a target",
            "With --repository, also works on a host that is not in a swarm."
        })
public final class BackupLs implements ShellCommand, Validatable {

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Backup target (default: the target of the newest backup)")
    private String target = "";

    @Mixin
    private TargetAccessOptions access = new TargetAccessOptions();

    @Mixin
    private ListOptions options = new ListOptions();

    private final SwarmBackupToTarget backups;
    private final SwarmRestoreFromTarget restores;

    @Activate
    public BackupLs(@Reference SwarmBackupToTarget backups, @Reference SwarmRestoreFromTarget restores) {
        this.backups = backups;
        this.restores = restores;
    }

    @Override
    public void validate() {
        if (access.isSet() && (access.repository().isEmpty() || !target.isEmpty())) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "specify either --target, or --repository with its flags",
                    "see \"help backup ls\"");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (!access.isSet()) {
            return backups.list(target, options);
        }
        return restores.list(access, access.passwordFile(), options, session);
    }
}
