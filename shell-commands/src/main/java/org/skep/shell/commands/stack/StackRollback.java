package org.skep.shell.commands.stack;

import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.service.WaitOptions;
import org.skep.command.support.stack.StackChanges;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.stack.StackChange;
import org.skep.shell.commands.service.RevisionConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack rollback}: restores an earlier revision of a stack. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack rollback")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "rollback", description = "Roll back a stack, including its secrets and configs")
public final class StackRollback implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = StackNames.class)
    private String stack;

    @Recorded
    @Option(
            names = "--to",
            paramLabel = "REVISION",
            description = "Revision to roll back to, as listed by \"stack history\" (default: the previous revision)",
            converter = RevisionConverter.class)
    private Long revision;

    @Option(names = "--dry-run", description = "Show the changes without applying them")
    private boolean dryRun;

    @Option(names = "--force", description = "Do not ask before undoing a later update")
    private boolean force;

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public StackRollback(@Reference Control control) {
        this(control, InstantSource.system());
    }

    StackRollback(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        OptionalLong target = revision == null ? OptionalLong.empty() : OptionalLong.of(revision);
        if (session.atPrompt() && !dryRun && !force && revision == null) {
            confirmWarnings(session);
        }
        List<StackChange> changes = control.stacks().rollback(stack, target, Requesters.of(session), dryRun);
        StackChanges.warnAboutRestoredSecrets(changes, session);
        if (dryRun) {
            StackChanges.printWarnings(changes, session);
            return new Outcome.Text(StackChanges.rollbackLines(changes));
        }
        if (!waitOptions.quiet()) {
            StackChanges.rollbackLines(changes).forEach(session.err()::println);
            session.err().flush();
        }
        return StackChanges.printAndWait(
                stack,
                changes,
                waitOptions,
                session,
                quiet -> new ReleaseWaiter(control, clock, session, stack).awaitRollback(changes, quiet));
    }

    private void confirmWarnings(Session session) throws InterruptedException {
        String warnings =
                control
                        .stacks()
                        .rollback(stack, OptionalLong.empty(), Requesters.of(session), /* dryRun= */ true)
                        .stream()
                        .map(StackChange::getWarning)
                        .filter(warning -> !warning.isEmpty())
                        .collect(Collectors.joining("; "));
        if (!warnings.isEmpty()) {
            new Confirmation(session).requireAtPrompt(warnings);
        }
    }
}
