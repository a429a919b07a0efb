package org.skep.shell.commands.swarm;

import java.time.temporal.ChronoUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.node.NodeConfig;
import org.skep.backup.file.Backup;
import org.skep.backup.file.BackupFile;
import org.skep.command.support.feature.TargetBackupOptions;
import org.skep.command.support.feature.TargetBackups;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.feature.Features;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code swarm backup}: writes the state needed to restore the swarm to an encrypted file, or the whole swarm to a backup target. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm backup")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "backup",
        description = {
            "Back up the whole swarm to a backup target, or its state to an encrypted file",
            "The backup includes the swarm's secrets and its CA."
        })
public final class SwarmBackup implements ShellCommand, Validatable {

    @Recorded
    @Parameters(paramLabel = "FILE|-", arity = "0..1", description = "File to create, or '-' for standard output")
    private String file = "";

    @Mixin
    private PassphraseOption passphraseOption = new PassphraseOption();

    @Mixin
    private TargetBackupOptions target = new TargetBackupOptions();

    private final Features features;
    private final Control control;
    private final NodeConfig nodeConfig;

    @Activate
    public SwarmBackup(@Reference Control control, @Reference NodeConfig nodeConfig, @Reference Features features) {
        this.features = features;
        this.control = control;
        this.nodeConfig = nodeConfig;
    }

    @Override
    public void validate() {
        if (target.isSet() ? !file.isEmpty() || passphraseOption.isSet() : file.isEmpty()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "specify either a file, or the flags for a backup target",
                    "for example, \"swarm backup --target NAME\" or \"swarm backup FILE\"");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (target.isSet()) {
            return features.call(TargetBackups.class, "swarm backup --target", backups -> backups.run(target, session));
        }
        Backup backup = control.backups().take(nodeConfig.hostname(), nodeConfig.version());
        // seal() encrypts the backup with the passphrase.
        session.write(file, BackupFile.seal(backup, passphraseOption.getConfirmed(session)));
        return file.equals("-") ? Outcome.done() : Outcome.text(describe(backup));
    }

    /**
     * Reads and decrypts a backup. Reads the passphrase before the backup file, because both may come from standard
     * input.
     */
    static Backup read(Session session, String file, PassphraseOption passphraseOption) throws InterruptedException {
        var enteredPassphrase = passphraseOption.get(session);
        return BackupFile.open(
                file.equals("-") ? "the input" : file, () -> session.read(file, BackupFile.LARGEST), enteredPassphrase);
    }

    static String describe(Backup backup) {
        return "Backup taken on " + backup.madeBy() + " at " + backup.madeAt().truncatedTo(ChronoUnit.SECONDS) + ": "
                + backup.summary();
    }
}
