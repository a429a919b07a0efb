package org.skep.shell.commands.swarm;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code backup check}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup check")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "check",
        description = {
            "Verify a backup file, and print a summary of it",
            "To test the backups in a target, use \"backup-target verify\"."
        })
public final class BackupCheck implements ShellCommand {

    @Recorded
    @Parameters(paramLabel = "FILE|-", description = "File written by \"swarm backup\", or '-' for standard input")
    private String file;

    @Mixin
    private PassphraseOption passphrase = new PassphraseOption();

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return Outcome.text(SwarmBackup.describe(SwarmBackup.read(session, file, passphrase)));
    }
}
