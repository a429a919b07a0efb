package org.skep.volumes.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.completion.SecretNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetChanges;
import org.skep.protocol.volume.BackupTargetList;
import org.skep.protocol.volume.CreateBackupTargetRequest;
import org.skep.protocol.volume.UpdateBackupTargetRequest;
import org.skep.volumes.restic.TargetSyntax;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup-target create}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup-target create")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "create",
        description = {
            "Create a target for backups",
            "The values of the secrets are copied. Keep the password outside the swarm too."
        })
public final class BackupTargetCreate implements ShellCommand {

    @Recorded
    @Parameters(paramLabel = "TARGET", description = "Name of the target")
    private String name;

    @Option(
            names = "--repository",
            required = true,
            paramLabel = "LOCATION",
            description = "An absolute path, sftp:USER@HOST:PATH, s3:URL/BUCKET or rest:URL")
    private String repository;

    @Option(
            names = "--password-secret",
            required = true,
            paramLabel = "SECRET",
            completionCandidates = SecretNames.class,
            description = "Secret with the password that encrypts the backups")
    private String passwordSecret;

    @Option(
            names = "--env-secret",
            paramLabel = "SECRET",
            completionCandidates = SecretNames.class,
            description = "Secret with NAME=VALUE lines for restic, such as S3 credentials")
    private String envSecret = "";

    @Option(
            names = {"-o", "--opt"},
            paramLabel = "KEY=VALUE",
            description = "Extended option of restic, such as s3.region=eu-west-1")
    private List<String> options = new ArrayList<>();

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    private final Control control;

    @Activate
    public BackupTargetCreate(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        BackupTarget.Builder target = BackupTarget.newBuilder()
                .setName(name)
                .setRepository(repository)
                .putAllOptions(TargetSyntax.options(options));
        Optional<BackupTarget> existing = ifNotExists.existing(() -> find(control, name));
        if (existing.isPresent()) {
            differences(existing.get(), target.build())
                    .warn(session, "backup target " + name, "see \"backup-target update\"");
            return Outcome.text(name);
        }
        control.leader()
                .call(leader -> leader.createBackupTarget(CreateBackupTargetRequest.newBuilder()
                        .setTarget(target)
                        .setPasswordSecret(passwordSecret)
                        .setEnvSecret(envSecret)
                        .build()));
        return Outcome.text(name);
    }

    static Optional<BackupTarget> find(Control control, String name) {
        return control
                .leader()
                .list(
                        leader -> leader.listBackupTargets(ListRequest.getDefaultInstance()),
                        BackupTargetList::getTargetsList)
                .stream()
                .filter(target -> target.getName().equals(name))
                .findFirst();
    }

    private Differences differences(BackupTarget existing, BackupTarget requested) {
        // Only the leader can compare the credentials.
        BackupTargetChanges credentials = control.leader()
                .call(leader -> leader.updateBackupTarget(UpdateBackupTargetRequest.newBuilder()
                        .setName(name)
                        .setPasswordSecret(passwordSecret)
                        .setEnvSecret(envSecret)
                        .setDryRun(true)
                        .build()));
        return Differences.NONE
                .compare("--repository", existing.getRepository(), requested.getRepository())
                .compare("--opt", existing.getOptionsMap(), requested.getOptionsMap())
                .addIf("--password-secret", credentials.getPassword())
                .addIf(
                        "--env-secret",
                        envSecret.isEmpty() ? existing.getVariableNamesCount() > 0 : credentials.getVariables());
    }
}
