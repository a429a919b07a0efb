package org.skep.command.support.field;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.ServiceOption;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;

/** Tests the flags for the service options of plug-ins. */
class PluginFlagsTest {

    private final FlagApplier runner = new FlagApplier();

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
        return FlagApplier.with(spec -> spec.getAnnotationsBuilder().putAllLabels(labels));
    }

    @Test
    void createStoresOptionsAsLabels() {
        ServiceSpec spec = runner.created(
                "--name", "web", "--schedule-suspend", "--autoscale", "max=3", "--route", "a", "--route", "b", "nginx");

        assertThat(labels(spec))
                .isEqualTo(Map.of("skep.schedule.suspend", "true", "skep.autoscale", "max=3", "skep.route", "a b"));
        assertThat(spec.hasReplicated()).isTrue();
    }

    @Test
    void explicitFlagsOverrideJobDefaults() {
        ServiceSpec spec = runner.created(
                "--name=job", "--schedule=@daily", "--mode=global-job", "--restart-condition=on-failure", "alpine");

        assertThat(spec.hasGlobalJob()).isTrue();
        assertThat(spec.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.ON_FAILURE);
    }
}
