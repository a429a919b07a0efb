package org.skep.shell.commands.swarm;

import java.util.List;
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
import org.skep.backup.file.Backup;
import org.skep.command.support.Confirmation;
import org.skep.command.support.feature.TargetRestoreOptions;
import org.skep.command.support.feature.TargetRestores;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.stack.StackChanges;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.stack.StackChange;
import org.skep.shell.feature.Features;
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
                    + " swarm that a file was taken from, services, networks, volumes, secrets and configs"
                    + " are restored, and objects created since the backup are kept."
        })
public final class SwarmRestore implements ShellCommand, Validatable {

    @Recorded
    @Parameters(
            paramLabel = "FILE|-",
            arity = "0..1",
            description = "File written by \"swarm backup\", or '-' for standard input")
    private String file = "";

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

    @Mixin
    private TargetRestoreOptions target = new TargetRestoreOptions();

    private final Features features;
    private final SwarmLifecycle swarm;
    private final Control control;

    @Activate
    public SwarmRestore(@Reference SwarmLifecycle swarm, @Reference Control control, @Reference Features features) {
        this.features = features;
        this.swarm = swarm;
        this.control = control;
    }

    @Override
    public void validate() {
        if (file.isEmpty() ? target.repository().isEmpty() : target.isSet()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "specify either a file, or --repository with its flags",
                    "for example, \"swarm restore --repository LOCATION\" or \"swarm restore FILE\"");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (file.isEmpty()) {
            return restoreFromTarget(session);
        }
        Backup backup = SwarmBackup.read(session, file, passphrase);
        return swarm.membership().state() == SwarmLifecycle.State.INACTIVE
                ? restoreAsNewManager(backup, session)
                : restoreObjects(backup, session);
    }

    private Outcome restoreFromTarget(Session session) throws InterruptedException {
        // --passphrase-file is the earlier name of --password-file.
        String passwordFile = target.access().passwordFile().isEmpty()
                ? passphrase.file()
                : target.access().passwordFile();
        var request = new TargetRestores.Request(target, passwordFile, dryRun, force);
        TargetRestores.SwarmCreator creator = state -> {
            createSwarm(state, "State restored").forEach(session.out()::println);
            session.out().flush();
        };
        return features.call(
                TargetRestores.class,
                "swarm restore --repository",
                restores -> restores.run(request, creator, session));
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
        return new Outcome.Text(createSwarm(backup, "Swarm restored"));
    }

    private List<String> createSwarm(Backup backup, String headline) throws InterruptedException {
        String nodeId = swarm.restore(backup, addresses.addresses());
        return JoinInstructions.forFirstManager(
                headline + ": current node (" + nodeId + ") is now its manager.", control);
    }

    private Outcome restoreObjects(Backup backup, Session session) throws InterruptedException {
        // Do a dry run first, to find the changes.
        List<StackChange> changes = control.backups().restore(backup, true, Requesters.of(session));
        StackChanges.printWarnings(changes, session);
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
