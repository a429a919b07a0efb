package org.skep.shell.commands.task;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.FormatOption;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.TaskTree;
import org.skep.shell.commands.completion.TaskCandidates;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code task inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("task inspect")
@Needs(Permission.READ)
@StackScoped
@Command(name = "inspect", description = "Display detailed information on one or more tasks")
public final class TaskInspect implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "TASK",
            description = "Task IDs or full names",
            completionCandidates = TaskCandidates.class)
    private List<String> tasks;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Control control;

    @Activate
    public TaskInspect(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        return format.print(tasks, task -> TaskTree.of(control.tasks().get(task)));
    }
}
