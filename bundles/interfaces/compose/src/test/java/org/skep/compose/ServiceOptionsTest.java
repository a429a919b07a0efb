package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.swarm.ServiceOption;
import org.skep.compose.reader.ComposeReader;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;

/** Tests {@code x-skep} on a service. */
class ServiceOptionsTest {

    private static final List<ServiceOption> OPTIONS = List.of(
            ServiceOption.value("schedule", "CRON", "")
                    .withComposeKey("schedule.cron")
                    .implyingJob(),
            ServiceOption.value("schedule.timezone", "ZONE", ""),
            ServiceOption.toggle("schedule.suspend", ""),
            ServiceOption.value("autoscale", "RULE", ""),
            ServiceOption.list("route", "ROUTE", "").withComposeKey("routes"));

    private static InMemoryProject withKeys(String keys) {
        return InMemoryProject.compose("services: {web: {image: nginx, " + keys + "}}\n");
    }

    private static Project read(InMemoryProject files, String... names) {
        return files.read(files.request(names).withServiceOptions(OPTIONS));
    }

    private static ServiceSpec spec(Project project) {
        assertThat(project.problems()).isEmpty();
        return project.services().get("web").spec();
    }

    private static String optionLabels(Project project) {
        Map<String, String> labels =
                new TreeMap<>(spec(project).getAnnotations().getLabelsMap());
        labels.keySet().removeIf(key -> !key.startsWith("skep."));
        return labels.toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{schedule: '0 3 * * *'} | {skep.schedule=0 3 * * *}",
                "{schedule: {cron: daily, timezone: UTC}} | {skep.schedule=daily, skep.schedule.timezone=UTC}",
                "{schedule: {suspend: yes}} | {skep.schedule.suspend=true}",
                "{schedule: {suspend: false}} | {}",
                "{autoscale: {min: 2, max: 10}} | {skep.autoscale=min=2,max=10}",
                "{routes: [a, {host: b, port: 80}, a]} | {skep.route=a host=b,port=80}",
                "{route: a, autoscale: null} | {skep.route=a}"
            })
    void convertsOptionsToLabels(String options, String labels) {
        assertThat(optionLabels(read(withKeys("x-skep: " + options)))).isEqualTo(labels);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{shedule: x} | did you mean 'schedule'?",
                "{schedule: {crom: x}} | did you mean 'cron'?",
                "{firewall: x} | plug-in is running",
                "{schedule: {suspend: maybe}} | is not a boolean",
                "{schedule: [a]} | expected a single value",
                "{routes: ['a b']} | must not contain white space",
                "{autoscale: {min: '1,2'}} | must not contain a comma",
                "text | expected a mapping"
            })
    void reportsInvalidOptions(String options, String message) {
        List<Problem> problems = read(withKeys("x-skep: " + options)).problems();

        assertThat(problems).hasSize(1).allMatch(Problem::fatal);
        assertThat(problems.get(0).toString()).contains(message);
    }

    @Test
    void optionThatImpliesJobChangesOnlyDefaults() {
        ServiceSpec defaults = spec(read(withKeys("x-skep: {schedule: daily}")));
        ServiceSpec explicit =
                spec(read(withKeys("x-skep: {schedule: daily}, restart: on-failure, deploy: {mode: global-job}")));

        assertThat(defaults.getReplicatedJob().getTotalCompletions()).isEqualTo(1);
        assertThat(defaults.getTask().hasRestart()).isTrue();
        assertThat(defaults.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.NONE);
        assertThat(explicit.hasGlobalJob()).isTrue();
        assertThat(explicit.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.ON_FAILURE);
    }

    @ParameterizedTest
    @CsvSource({"skep.schedule", "skep.route"})
    void warnsAboutOptionInContainerLabels(String label) {
        String labels = "labels: {" + label + ": x}";
        List<Problem> problems = read(withKeys(labels)).problems();

        assertThat(problems).hasSize(1).noneMatch(Problem::fatal);
        assertThat(problems.get(0).toString()).contains(label + " has no effect as a container label");
        assertThat(read(withKeys(labels + ", deploy: {" + labels + "}")).problems())
                .isEmpty();
    }

    @Test
    void mergesOptionsOfSeveralFiles() {
        InMemoryProject files = withKeys("x-skep: {autoscale: {min: 1, max: 2}, routes: [a], schedule: daily}")
                .with("prod.yaml", """
                        services:
                          web:
                            x-skep:
                              autoscale: {max: 9}
                              routes: [b]
                              schedule: !reset null
                        """);

        assertThat(optionLabels(read(files, "compose.yaml", "prod.yaml")))
                .isEqualTo("{skep.autoscale=min=1,max=9, skep.route=a b}");
    }

    @Test
    void commandsThatDeployNothingNeedNoPlugin() {
        InMemoryProject files = withKeys("x-skep: {schedule: daily}");

        assertThat(new ComposeReader(files).inspect(files.request()).problems()).isEmpty();
        assertThat(String.join("\n", files.problems())).contains("has no key 'schedule'");
    }
}
