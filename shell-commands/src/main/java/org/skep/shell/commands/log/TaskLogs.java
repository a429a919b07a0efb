package org.skep.shell.commands.log;

import java.time.InstantSource;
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
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.completion.TaskCandidates;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code task logs}: prints the logs of one task. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("task logs")
@Needs(Permission.READ)
@StackScoped
@Command(name = "logs", description = "Fetch the logs of a task")
public final class TaskLogs implements ShellCommand {

    @Parameters(paramLabel = "TASK", description = "Task name or ID", completionCandidates = TaskCandidates.class)
    private String task;

    @Mixin
    private LogFlags flags = new LogFlags();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public TaskLogs(@Reference Control control) {
        this(control, InstantSource.system());
    }

    TaskLogs(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        flags.print(reference(), control, session, clock.instant());
        return Outcome.done();
    }

    private String reference() {
        try {
            // Pass the ID, because a service may have the same name as the task.
            return control.tasks().get(task).getId();
        } catch (SkepException e) {
            // An ID, SERVICE.SLOT or a full name may refer to a removed task whose log is archived.
            if (e.code().equals(ErrorCodes.NOT_FOUND) && (task.contains(".") || task.matches("[0-9a-z]{12,25}"))) {
                return task;
            }
            throw e;
        }
    }
}
