package org.skep.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code service runs}: lists the recent runs and skipped due times of a scheduled or on-demand job. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service runs")
@Requires(Role.VIEWER)
@StackScoped
@Command(name = "runs", description = "List the recent runs of a scheduled or on-demand job, newest first")
public final class ServiceRuns implements ShellCommand {

    private static final int SHORT_ID_LENGTH = 12;
    private static final int MAX_TASKS_SHOWN = 2;

    private static final List<Column<Row>> COLUMNS = List.of(
            Column.of("RUN", "Run", Row::run),
            Column.of("TRIGGER", "Trigger", Row::trigger),
            Column.of("STATE", "State", Row::state),
            Column.of("STARTED", "Started", Row::started),
            Column.of("DURATION", "Duration", Row::duration),
            Column.of("TASKS", "Tasks", Row::tasks),
            Column.of("REASON", "Reason", Row::reason));

    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = JobNames.class)
    private String service;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Swarm swarm;

    private record Row(
            Instant time,
            String run,
            String trigger,
            String state,
            String started,
            String duration,
            String tasks,
            String reason) {}

    @Activate
    public ServiceRuns(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmView view = swarm.view();
        Job job = Job.resolve(view, service);
        List<TaskInfo> tasks = view.tasks(job.id());
        List<Row> rows = new ArrayList<>();
        job.service().runs().forEach(run -> rows.add(row(run, tasks)));
        // A skipped time has no number for -q to print.
        if (!options.quiet()) {
            job.state().skipped().forEach(skipped -> rows.add(row(skipped)));
            rows.sort(Comparator.comparing(Row::time).reversed());
        }
        return Outcome.table(COLUMNS, rows, options);
    }

    private Row row(RunInfo run, List<TaskInfo> tasks) {
        Instant end = run.finishedAt().orElseGet(swarm::now);
        return new Row(
                run.startedAt(),
                Long.toString(run.number()),
                run.trigger(),
                JobText.state(run.state()),
                JobText.time(run.startedAt()),
                JobText.duration(Duration.between(run.startedAt(), end)),
                taskIds(run, tasks),
                run.reason());
    }

    private static Row row(ScheduleState.Skipped skipped) {
        String trigger = JobTransaction.trigger(skipped.due());
        return new Row(skipped.due(), "", trigger, "Skipped", "", "", "", skipped.reason());
    }

    private String taskIds(RunInfo run, List<TaskInfo> tasks) {
        List<String> ids = tasks.stream()
                .filter(task -> task.run() == run.number())
                .sorted(Comparator.comparing(TaskInfo::since).reversed())
                .map(TaskInfo::id)
                .toList();
        if (options.noTrunc()) {
            return String.join(",", ids);
        }
        String shown = ids.stream()
                .limit(MAX_TASKS_SHOWN)
                .map(id -> id.substring(0, Math.min(id.length(), SHORT_ID_LENGTH)))
                .collect(Collectors.joining(","));
        return ids.size() > MAX_TASKS_SHOWN ? shown + ",..." : shown;
    }
}
