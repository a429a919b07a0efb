package org.skep.shell.commands.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Task;
import org.skep.shell.commands.completion.RunningTasks;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code task stats}: shows the resource usage of tasks on all nodes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("task stats")
@Needs(Permission.READ)
@StackScoped
@Command(
        name = "stats",
        description = {"Display live resource usage of running tasks", "Tasks are sorted by CPU usage."})
public final class TaskStats implements ShellCommand {

    @Parameters(
            arity = "0..*",
            paramLabel = "TASK",
            description = "Task names or IDs (default: all running tasks)",
            completionCandidates = RunningTasks.class)
    private List<String> tasks = new ArrayList<>();

    @Option(names = "--no-stream", description = "Print one result instead of streaming")
    private boolean noStream;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;
    private final TaskStatsView.SampleDelay delay;

    @Activate
    public TaskStats(@Reference Control control) {
        this(control, TaskStatsView.SampleDelay.ONE_SECOND);
    }

    TaskStats(Control control, TaskStatsView.SampleDelay delay) {
        this.control = control;
        this.delay = delay;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<String> ids =
                tasks.stream().map(task -> control.tasks().get(task).getId()).toList();
        return new TaskStatsView(
                        control, () -> ids.isEmpty() ? control.tasks().list() : findExisting(ids), options, delay)
                .show(noStream);
    }

    private List<Task> findExisting(List<String> ids) {
        return ids.stream().flatMap(id -> findExisting(id).stream()).toList();
    }

    /** Returns empty if the task has been removed. */
    private Optional<Task> findExisting(String id) {
        try {
            return Optional.of(control.tasks().get(id));
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
