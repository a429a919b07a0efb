package org.skep.shell.commands.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.ServiceOption;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.Fakes;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;
import picocli.CommandLine.Help.Ansi;

/** Tests the service options of plug-ins in the commands, next to the commands' own flags. */
class PluginOptionsTest {

    private final ServiceFlagRunner runner = new ServiceFlagRunner();

    @BeforeEach
    void declareOptions() {
        runner.options.addAll(List.of(
                ServiceOption.value("schedule", "CRON", "Schedule").implyingJob(),
                ServiceOption.toggle("schedule.suspend", "Suspend"),
                ServiceOption.value("autoscale", "RULE", "Keep 70% load"),
                ServiceOption.list("route", "ROUTE", "Routes")));
    }

    private static Map<String, String> labels(ServiceSpec spec) {
        return spec.getAnnotations().getLabelsMap();
    }

    private static ServiceSpec withLabels(Map<String, String> labels) {
        return ServiceFlagRunner.with(spec -> spec.getAnnotationsBuilder().putAllLabels(labels));
    }

    @Test
    void updateChangesAndRemovesOptions() {
        ServiceSpec before =
                withLabels(Map.of("skep.schedule.suspend", "true", "skep.autoscale", "max=3", "skep.route", "a b"));

        ServiceSpec after = runner.updated(
                before, "--schedule-suspend=false", "--autoscale", "", "--route-rm", "a", "--route-add", "c");

        assertThat(labels(after)).isEqualTo(Map.of("skep.route", "b c"));
        assertThat(runner.session.stderr()).isEmpty();
    }

    @Test
    void warnsIfValueToRemoveDoesNotMatch() {
        runner.updated(withLabels(Map.of("skep.route", "a:80,tls=off")), "--route-rm", "a:80");

        assertThat(runner.session.stderr()).contains("--route-rm", "the service has a:80,tls=off");
    }

    @Test
    void optionThatImpliesJobSetsDefaults() {
        ServiceSpec spec = runner.created("--name", "job", "--schedule", "@daily", "--max-concurrent", "2", "alpine");

        assertThat(spec.getReplicatedJob().getMaxConcurrent()).isEqualTo(2);
        assertThat(spec.getTask().hasRestart()).isTrue();
        assertThat(spec.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.NONE);
    }

    @Test
    void rejectsInvalidUse() {
        assertThatThrownBy(() -> runner.created("--route", "a b", "nginx")).hasMessageContaining("white space");
        assertThatThrownBy(() -> runner.updated(withLabels(Map.of()), "--rollback", "--autoscale", "max=3"))
                .hasMessageContaining("--rollback cannot be combined");
    }

    @Test
    void builtInFlagWinsOverOption() {
        runner.options.add(ServiceOption.value("name", "NAME", "Collides"));
        runner.options.add(ServiceOption.toggle("detach", "Collides"));

        ServiceSpec spec = runner.created("--name", "web", "nginx");

        assertThat(spec.getAnnotations().getName()).isEqualTo("web");
        assertThat(labels(spec)).isEmpty();
    }

    @Test
    void helpListsOptions() {
        assertThat(CommandRunner.commandLine(runner.update()).getUsageMessage(Ansi.OFF))
                .contains("--autoscale=RULE", "Keep 70% load", "--route-add=ROUTE");
    }

    @Test
    void instanceIsOutdatedWhenOptionsChange() {
        ServiceCreate create = runner.create();
        assertThat(create.hasCurrentFlags()).isTrue();

        runner.options.clear();

        assertThat(create.hasCurrentFlags()).isFalse();
    }

    @Test
    void inspectListsOptions() {
        runner.updated(withLabels(Map.of()), "--autoscale", "max=3");
        ServiceInspect inspect =
                new ServiceInspect(runner.control, () -> runner.options, InstantSource.fixed(Fakes.NOW));

        assertThat(CommandRunner.print(CommandRunner.run(inspect, runner.session, "--pretty", "web")))
                .containsPattern("Options:\n autoscale: +max=3\n");
    }

    @Test
    void optionKeepsAFlagThatALaterReleaseHasAdded() {
        runner.options.add(ServiceOption.value("timeout", "LIMIT", "Limit of requests"));
        runner.options.add(ServiceOption.toggle("wait", "Queue requests"));
        runner.options.add(ServiceOption.toggle("if-not-exists", "Create the database"));

        assertThat(labels(runner.created("--name=web", "--timeout=long", "--wait", "--if-not-exists", "nginx")))
                .isEqualTo(Map.of("skep.timeout", "long", "skep.wait", "true", "skep.if-not-exists", "true"));
        assertThat(labels(runner.updated(withLabels(Map.of()), "--timeout", "5s")))
                .isEqualTo(Map.of("skep.timeout", "5s"));
    }
}
