package org.skep.shell.commands.swarm;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.Swarm;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.stack.StackChange;
import org.skep.shell.commands.Confirmation;
import org.skep.shell.commands.service.Requesters;
import org.skep.shell.commands.stack.StackChanges;
import org.skep.store.backup.Backup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code swarm restore}: recreates a swarm from a backup, or restores the objects of a running swarm. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm restore")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "restore",
        description = {
            "Restore a swarm from a backup",
            "A node that is not in a swarm becomes the first manager of the restored swarm. In the"
                    + " swarm that the backup was taken from, services, networks, volumes, secrets and configs"
                    + " are restored, and objects created since the backup are kept."
        })
public final class SwarmRestore implements ShellCommand {

    @Parameters(paramLabel = "FILE|-", description = "File written by \"swarm backup\", or '-' for standard input")
    private String file;

    @Mixin
    private PassphraseOption passphrase = new PassphraseOption();

    @Mixin
    private AddressFlags addresses = new AddressFlags();

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Option(names = "--dry-run", description = "Show the changes without applying them")
    private boolean dryRun;

    private final Swarm swarm;
    private final Control control;

    @Activate
    public SwarmRestore(@Reference Swarm swarm, @Reference Control control) {
        this.swarm = swarm;
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Backup backup = SwarmBackup.read(session, file, passphrase);
        return swarm.membership().state() == Swarm.State.INACTIVE
                ? restoreAsNewManager(backup, session)
                : restoreObjects(backup, session);
    }

    private Outcome restoreAsNewManager(Backup backup, Session session) throws InterruptedException {
        String summary = SwarmBackup.describe(backup);
        if (dryRun) {
            return Outcome.text(summary);
        }
        boolean confirmed = force
                || new Confirmation(session)
                        .confirm(summary
                                + "\nThis node will become the swarm's only manager. The previous managers must be permanently"
                                + " stopped: two copies of a swarm must not run at the same time.");
        if (!confirmed) {
            return Outcome.done();
        }
        String nodeId = swarm.restore(backup, addresses.addresses());
        return new Outcome.Text(JoinInstructions.forFirstManager(
                "Swarm restored: current node (" + nodeId + ") is now its manager.", control));
    }

    private Outcome restoreObjects(Backup backup, Session session) throws InterruptedException {
        // Do a dry run first, to find the changes.
        List<StackChange> changes = control.backups().restore(backup, true, Requesters.of(session));
        Outcome preview = StackChanges.diffOutcome(changes);
        if (dryRun || !StackChanges.hasChanges(changes)) {
            return preview;
        }
        if (!force) {
            StackChanges.diffLines(changes).forEach(session.err()::println);
            if (!new Confirmation(session).confirm("These changes will be applied to the swarm.")) {
                return Outcome.done();
            }
        }
        return new Outcome.Text(
                StackChanges.progressLines(control.backups().restore(backup, false, Requesters.of(session))));
    }
}
