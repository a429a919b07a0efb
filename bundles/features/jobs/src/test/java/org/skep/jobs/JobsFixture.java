package org.skep.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.TaskInfo;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

/** A test swarm that runs the controller, with methods for one job named {@code report}. */
final class JobsFixture implements AutoCloseable {

    static final String NAME = "report";
    static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    final TestSwarm swarm = new TestSwarm();
    final ScheduleController controller = new ScheduleController(swarm.schedules());

    JobsFixture() {
        swarm.start(controller);
    }

    static TestService scheduled(String expression) {
        return TestService.job(NAME).option(JobOptions.SCHEDULE, expression);
    }

    /** Returns the time that is this many minutes after the start of the test. */
    static Instant minute(long minutes) {
        return START.plus(Duration.ofMinutes(minutes));
    }

    void advanceTo(Instant time) {
        swarm.advance(Duration.between(swarm.now(), time));
    }

    /** Advances the clock to shortly after a full minute. */
    void passMinute(long minutes) {
        advanceTo(minute(minutes).plusSeconds(5));
    }

    ServiceInfo service() {
        return swarm.view().service(NAME).orElseThrow();
    }

    ScheduleState state() {
        return swarm.view().get(ScheduleState.TYPE, service().id()).orElseThrow();
    }

    List<RunInfo> runs() {
        return service().runs();
    }

    List<RunInfo.State> states() {
        return runs().stream().map(RunInfo::state).toList();
    }

    List<String> triggers() {
        return runs().stream().map(RunInfo::trigger).toList();
    }

    List<TaskInfo> tasks() {
        return swarm.view().tasks(service().id());
    }

    /** Starts the job's tasks, and ends them with the exit code. */
    void finishRuns(int exitCode) {
        swarm.advance(Duration.ofSeconds(1));
        swarm.runTasks(NAME);
        for (TaskInfo task : tasks()) {
            if (task.state() == TaskInfo.State.RUNNING) {
                swarm.exitTask(task.id(), exitCode);
            }
        }
    }

    @Override
    public void close() {
        swarm.close();
    }
}
