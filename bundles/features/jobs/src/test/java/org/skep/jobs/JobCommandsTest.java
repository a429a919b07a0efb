package org.skep.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.jobs.JobsFixture.scheduled;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.RunInfo.State;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;
import picocli.CommandLine;

class JobCommandsTest {

    /** The commands under test read only the user's name. */
    private static final Session SESSION = (Session) Proxy.newProxyInstance(
            Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> "ann");

    private final JobsFixture jobs = new JobsFixture();
    private final TestSwarm swarm = jobs.swarm;

    @AfterEach
    void close() {
        jobs.close();
    }

    private Outcome execute(ShellCommand command, String... arguments) throws InterruptedException {
        CommandLine.IFactory factory = new CommandLine.IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return type.equals(JobNames.class)
                        ? type.cast(new JobNames(swarm.swarm()))
                        : CommandLine.defaultFactory().create(type);
            }
        };
        Validatable.validateAll(
                new CommandLine(command, factory).parseArgs(arguments).commandSpec());
        Outcome outcome = command.run(SESSION);
        swarm.settle();
        return outcome;
    }

    private Outcome run(String service) throws InterruptedException {
        return execute(new ServiceRun(swarm.swarm()), service);
    }

    private List<Map<String, String>> runs(String... arguments) throws InterruptedException {
        return cells((Outcome.Table<?>) execute(new ServiceRuns(swarm.swarm()), arguments));
    }

    private static <T> List<Map<String, String>> cells(Outcome.Table<T> table) {
        return table.rows().stream().map(row -> cells(table.columns(), row)).toList();
    }

    private static <T> Map<String, String> cells(List<Column<T>> columns, T row) {
        return columns.stream()
                .collect(Collectors.toMap(
                        Column::field, column -> column.value().apply(row).toString()));
    }

    @Test
    void runStartsASuspendedJobAndObeysTheOverlapPolicy() throws InterruptedException {
        TestService job = scheduled("@daily").option(JobOptions.SUSPEND, "true");
        String id = swarm.deploy(job);
        assertThat(run("report")).isEqualTo(Outcome.text("report: run 1 started"));
        assertThat(jobs.triggers()).containsExactly("user ann");
        assertThatThrownBy(() -> run("report")).hasMessage("cannot run service report: run 1 is still active");

        swarm.deploy(job.option(JobOptions.OVERLAP, "replace"));
        assertThat(run(id.substring(0, 12))).isEqualTo(Outcome.text("report: run 2 started"));
        assertThat(jobs.states()).containsExactly(State.RUNNING, State.STOPPED);
    }

    @Test
    void commandsRejectOtherServices() {
        swarm.deploy(TestService.job("once"));

        assertThatThrownBy(() -> run("once"))
                .isInstanceOf(SkepException.class)
                .hasMessage("service once is not a scheduled or on-demand job");
        assertThatThrownBy(() -> runs("no-such")).hasMessage("no such service: no-such");
    }

    @Test
    void runsListsRunsAndSkippedTimes() throws InterruptedException {
        swarm.deploy(scheduled("* * * * *"));
        jobs.passMinute(2);
        jobs.finishRuns(1);
        jobs.passMinute(3);

        List<Map<String, String>> rows = runs("report");
        assertThat(rows).extracting(row -> row.get("State")).containsExactly("Running", "Skipped", "Failed");
        assertThat(rows.get(1)).containsEntry("Reason", "run 1 is still active");
        assertThat(rows.get(2))
                .containsEntry("Trigger", "schedule 2030-01-01T00:01:00Z")
                .containsEntry("Started", "2030-01-01T00:01:00Z");
        assertThat(rows.get(2).get("Tasks")).hasSize(12);
        assertThat(runs("-q", "report")).extracting(row -> row.get("Run")).containsExactly("2", "1");
    }
}
