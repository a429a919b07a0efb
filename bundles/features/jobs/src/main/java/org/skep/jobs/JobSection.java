package org.skep.jobs;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.Panel.Action;
import org.skep.api.swarm.Swarm;

/** The dashboard's table of scheduled and on-demand jobs. */
@Component
public final class JobSection implements DashboardSection {

    private final Swarm swarm;

    @Activate
    public JobSection(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String title() {
        return "Jobs";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.OWN, Page.SERVICE);
    }

    @Override
    public int order() {
        return 30;
    }

    @Override
    public Content content(Page page, String subject) {
        List<Row> rows = Job.allLocal(swarm).stream()
                .filter(job -> subject.isEmpty() || job.name().equals(subject))
                .map(JobSection::row)
                .toList();
        return new Content(List.of("Job", "Schedule", "Next run", "Last run"), rows, List.of(), "");
    }

    private static Row row(Job job) {
        JobOptions options = job.options();
        String schedule = (options.expression() + " " + options.timezone()).strip();
        String lastRun = job.lastRun()
                .map(run -> JobText.result(run) + ", started " + run.startedAt())
                .orElse("");
        return new Row(
                List.of(Cell.service(job.name()), Cell.of(schedule), Cell.of(nextRun(job)), Cell.of(lastRun)),
                actions(job));
    }

    private static String nextRun(Job job) {
        if (job.options().suspended()) {
            return "suspended";
        }
        return job.nextDue().map(Instant::toString).orElse(job.state().error());
    }

    private static List<Action> actions(Job job) {
        List<Action> actions = new ArrayList<>();
        actions.add(new Action("Run now", List.of("service", "run", job.name())));
        if (!job.options().expression().isEmpty()) {
            boolean suspended = job.options().suspended();
            String flag = JobOptions.SUSPEND.flag() + (suspended ? "=false" : "");
            List<String> command = List.of("service", "update", "--detach", flag, job.name());
            actions.add(
                    job.service().definition().stopped()
                            ? new Action("Start", List.of("service", "start", "--detach", job.name()))
                            : new Action(suspended ? "Resume" : "Suspend", command));
        }
        return actions;
    }
}
