package org.skep.shell.commands.stack;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.TimeoutOption;
import org.skep.api.stack.StackSource;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.progress.ServiceWaiter;
import org.skep.command.support.stack.StackChanges;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.stack.StackChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stack rm}: removes stacks with all their objects except volumes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"stack rm", "stack remove", "stack down"})
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "rm", description = "Remove one or more stacks")
public final class StackRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "STACK",
            description = "Names of the stacks",
            completionCandidates = StackNames.class)
    private List<String> stacks;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<StackSource> sources = new CopyOnWriteArrayList<>();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public StackRm(@Reference Control control) {
        this(control, InstantSource.system());
    }

    StackRm(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<StackChange> removed = new ArrayList<>();
        Outcome outcome = Outcome.each(stacks, stack -> {
            control.scope().require(stack);
            boolean hadSource = removeSource(stack, session);
            List<StackChange> changes = control.leader()
                    .list(leader -> leader.removeStack(LeaderStub.reference(stack)), StackChangeList::getChangesList);
            removed.addAll(changes);
            if (changes.isEmpty() && !hadSource && !ifExists.isSet()) {
                session.err().println("Nothing found in stack: " + stack);
                session.err().flush();
            }
            StackChanges.printWarnings(changes, session);
            StackChanges.progressLines(changes).forEach(session.out()::println);
            session.out().flush();
            return Outcome.done();
        });
        if (!detach.isSet()) {
            try {
                timeout.await(
                        "the tasks to stop",
                        "node ps",
                        () -> new ServiceWaiter(control, clock, Optional.empty()).awaitRemoved(removed, session));
            } catch (SkepException e) {
                // The outcome may have the errors of other stacks.
                return new Outcome.Several(List.of(outcome), List.of(e));
            }
        }
        return outcome;
    }

    /** Otherwise the source could deploy the stack again. */
    private boolean removeSource(String stack, Session session) {
        try {
            boolean found = false;
            for (StackSource source : sources) {
                found |= source.remove(stack, session);
            }
            return found;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted before stack " + stack + " was removed", "");
        }
    }
}
