package org.skep.shell.commands.service;

import java.time.InstantSource;
import java.util.OptionalLong;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.ConflictRetry;
import org.skep.command.support.progress.ServiceConvergence;
import org.skep.command.support.service.WaitOptions;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.status.Goal;
import org.skep.protocol.Service;
import org.skep.shell.commands.completion.RevisionNumbers;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code service rollback}: restores an earlier revision of a service. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service rollback")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "rollback", description = "Revert changes to the configuration of a service")
public final class ServiceRollback implements ShellCommand {

    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = ServiceNames.class)
    private String reference;

    @Option(
            names = "--to",
            paramLabel = "REVISION",
            description = "Revision to roll back to, as listed by \"service history\" (default: the previous revision)",
            converter = RevisionConverter.class,
            completionCandidates = RevisionNumbers.class)
    private Long revision;

    @Option(names = "--dry-run", description = "Show the changes without applying them")
    private boolean dryRun;

    @Option(names = "--force", description = "Do not ask before undoing the rotation of a secret")
    private boolean force;

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public ServiceRollback(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ServiceRollback(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        OptionalLong target = revision == null ? OptionalLong.empty() : OptionalLong.of(revision);
        RollbackOperation operation = new RollbackOperation(control, session, dryRun);
        if (!force && revision == null) {
            operation.confirmEarlierSecrets(reference);
        }
        Service service = ConflictRetry.run(() -> operation.run(reference, target));
        if (dryRun) {
            return Outcome.done();
        }
        Outcome outcome = waitOptions.printAndWait(
                reference, new ServiceConvergence(control, clock, session), service, Goal.ROLLED_BACK);
        control.services().warnings(service).forEach(line -> session.err().println("warning: " + line));
        session.err().flush();
        return outcome;
    }
}
