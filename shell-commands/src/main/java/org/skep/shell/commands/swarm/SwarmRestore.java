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
import org.skep.control.backup.Backup;
import org.skep.protocol.stack.StackChange;
import org.skep.shell.commands.Confirmation;
import org.skep.shell.commands.service.Asking;
import org.skep.shell.commands.stack.StackChanges;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code swarm restore}: a node in no swarm becomes the first manager of the one in a backup; a swarm gets back what it had. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm restore")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "restore",
        description =
                "Go on from a backup: a node in no swarm becomes the first manager of the one in it; in that swarm"
                        + " itself, services, networks, volumes, secrets and configs become as they were, and what came"
                        + " since stays")
public final class SwarmRestore implements ShellCommand {

    @Parameters(paramLabel = "FILE|-", description = "What \"swarm backup\" wrote, - for standard input")
    private String file;

    @Mixin
    private PassphraseOption passphrase = new PassphraseOption();

    @Mixin
    private AddressFlags addresses = new AddressFlags();

    @Option(
            names = {"-f", "--force"},
            description = "Do not ask for confirmation")
    private boolean force;

    @Option(names = "--dry-run", description = "Only show what would change")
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
        return swarm.membership().state() == Swarm.State.INACTIVE ? found(backup, session) : bringBack(backup, session);
    }

    private Outcome found(Backup backup, Session session) throws InterruptedException {
        String what = SwarmBackup.describe(backup);
        if (dryRun) {
            return Outcome.text(what);
        }
        boolean sure = force
                || new Confirmation(session)
                        .of(what + "\nThis node becomes its only manager. The managers it had must be gone for good:"
                                + " two swarms must not go on beside each other.");
        if (!sure) {
            return Outcome.done();
        }
        String node = swarm.restore(backup, addresses.addresses());
        return new Outcome.Text(
                Invitations.first("Swarm restored: current node (" + node + ") is now its manager.", control));
    }

    private Outcome bringBack(Backup backup, Session session) throws InterruptedException {
        List<StackChange> changes = control.backups().restore(backup, true, Asking.by(session));
        Outcome preview = StackChanges.outcome(changes);
        if (dryRun || !StackChanges.any(changes)) {
            return preview;
        }
        if (!force) {
            StackChanges.lines(changes).forEach(session.err()::println);
            if (!new Confirmation(session).of("This is what changes in the swarm.")) {
                return Outcome.done();
            }
        }
        return new Outcome.Text(StackChanges.steps(control.backups().restore(backup, false, Asking.by(session))));
    }
}
