package org.skep.volumes.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.completion.SecretNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.volume.BackupTargetChanges;
import org.skep.protocol.volume.UpdateBackupTargetRequest;
import org.skep.volumes.restic.TargetSyntax;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup-target update}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup-target update")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "update",
        description = {
            "Change the credentials or the options of a backup target",
            "The values of the secrets are copied. Schedules and snapshots are kept."
        })
public final class BackupTargetUpdate implements ShellCommand, Validatable {

    @Parameters(
            paramLabel = "TARGET",
            description = "Name of the target",
            completionCandidates = BackupTargetNames.class)
    private String name;

    @Option(
            names = "--env-secret",
            paramLabel = "SECRET",
            completionCandidates = SecretNames.class,
            description = "Secret with NAME=VALUE lines for restic, which replace all stored lines")
    private String envSecret = "";

    @Option(
            names = "--password-secret",
            paramLabel = "SECRET",
            completionCandidates = SecretNames.class,
            description = "Secret with the password that the repositories already have")
    private String passwordSecret = "";

    @Option(
            names = {"-o", "--opt"},
            paramLabel = "KEY=VALUE",
            description = "Set an extended option of restic; an empty value removes the option")
    private List<String> options = List.of();

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation of another password")
    private boolean force;

    private final Control control;

    @Activate
    public BackupTargetUpdate(@Reference Control control) {
        this.control = control;
    }

    @Override
    public void validate() {
        if (envSecret.isEmpty() && passwordSecret.isEmpty() && options.isEmpty()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "cannot update the backup target: no change is given",
                    "specify --env-secret, --password-secret or --opt");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (!force
                && update(/* dryRun= */ true).getPassword()
                && !new Confirmation(session)
                        .confirm("The swarm deletes its copy of the old password of target " + name
                                + ". The existing backups are not encrypted again: unless you have added the new password to"
                                + " each repository with restic, only the old password can read them.")) {
            throw SkepException.user("CANCELLED", "backup-target update has been cancelled", "");
        }
        update(/* dryRun= */ false);
        return Outcome.text(name);
    }

    private BackupTargetChanges update(boolean dryRun) {
        return control.leader()
                .call(leader -> leader.updateBackupTarget(UpdateBackupTargetRequest.newBuilder()
                        .setName(name)
                        .setPasswordSecret(passwordSecret)
                        .setEnvSecret(envSecret)
                        .putAllOptions(TargetSyntax.options(options))
                        .setDryRun(dryRun)
                        .build()));
    }
}
