package org.skep.shell.commands.swarm;

import java.time.temporal.ChronoUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.node.NodeConfig;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.backup.Backup;
import org.skep.control.backup.BackupFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code swarm backup}: all that a new swarm needs to go on as this one, in a file that its passphrase opens. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm backup")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "backup", description = "Write the swarm with its secrets and its CA to an encrypted file")
public final class SwarmBackup implements ShellCommand {

    @Parameters(paramLabel = "FILE|-", description = "A new file, - for standard output")
    private String file;

    @Mixin
    private PassphraseOption passphrase = new PassphraseOption();

    @Option(names = "--check", description = "Write nothing, but read the file back and say what is in it")
    private boolean check;

    private final Control control;
    private final NodeConfig node;

    @Activate
    public SwarmBackup(@Reference Control control, @Reference NodeConfig node) {
        this.control = control;
        this.node = node;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (check) {
            return Outcome.text(describe(read(session, file, passphrase)));
        }
        Backup backup = control.backups().take(node.hostname(), node.version());
        session.write(file, BackupFile.seal(backup, passphrase.choose(session)));
        return file.equals("-") ? Outcome.done() : Outcome.text(describe(backup));
    }

    /** The passphrase comes first: both may be on standard input. */
    static Backup read(Session session, String file, PassphraseOption passphrase) throws InterruptedException {
        var key = passphrase.get(session);
        return BackupFile.open(file.equals("-") ? "the input" : file, session.read(file, BackupFile.LARGEST), key);
    }

    static String describe(Backup backup) {
        return "The swarm as " + backup.madeBy() + " had it at "
                + backup.madeAt().truncatedTo(ChronoUnit.SECONDS) + ": " + backup.summary();
    }
}
