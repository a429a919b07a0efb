package org.skep.jobs;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Panel;
import org.skep.api.swarm.Swarm;

/** The dashboard's table of scheduled and on-demand jobs. */
@Component(service = Panel.class)
public final class JobPanel implements Panel {

    private final Swarm swarm;

    @Activate
    public JobPanel(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String title() {
        return "Scheduled jobs";
    }

    @Override
    public List<String> columns() {
        return List.of("Job", "Schedule", "Next run", "Last run");
    }

    @Override
    public List<Row> rows() {
        return Job.allLocal(swarm).stream().map(JobPanel::row).toList();
    }

    private static Row row(Job job) {
        JobOptions options = job.options();
        String schedule = (options.expression() + " " + options.timezone()).strip();
        String lastRun = job.lastRun().map(JobText::result).orElse("");
        return new Row(List.of(job.name(), schedule, nextRun(job), lastRun), actions(job));
    }

    private static String nextRun(Job job) {
        if (job.options().suspended()) {
            return "suspended";
        }
        return job.nextDue().map(JobText::time).orElse(job.state().error());
    }

    private static List<Action> actions(Job job) {
        List<Action> actions = new ArrayList<>();
        actions.add(new Action("Run now", List.of("service", "run", job.name())));
        if (!job.options().expression().isEmpty()) {
            boolean suspended = job.options().suspended();
            String flag = JobOptions.SUSPEND.flag() + (suspended ? "=false" : "");
            List<String> command = List.of("service", "update", "--detach", flag, job.name());
            actions.add(new Action(suspended ? "Resume" : "Suspend", command));
        }
        return actions;
    }
}
