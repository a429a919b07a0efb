package org.skep.shell.commands.stack;

import java.time.InstantSource;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.completion.StackNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Task;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.commands.listing.TaskListing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stack ps}: lists the current and past tasks of a stack. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack ps")
@Needs(Permission.READ)
@StackScoped
@Command(name = "ps", description = "List the tasks in the stack")
public final class StackPs implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = StackNames.class)
    private String stack;

    @Mixin
    private TaskListing listing = new TaskListing();

    private final Control control;
    private final MemoryBudget budget;
    private final InstantSource clock;

    @Activate
    public StackPs(@Reference Control control, @Reference MemoryBudget budget) {
        this(control, budget, InstantSource.system());
    }

    StackPs(Control control, MemoryBudget budget, InstantSource clock) {
        this.control = control;
        this.budget = budget;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        return listing.print(control, budget, List.of(stack), this::tasks, clock.instant());
    }

    private List<Task> tasks(String name) {
        List<Task> tasks = control.tasks().ofStack(name);
        if (tasks.isEmpty()) {
            throw SkepException.user(ErrorCodes.NOT_FOUND, "nothing found in stack: " + name, "see \"stack ls\"");
        }
        return tasks;
    }
}
