package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;

/** Tests the top-level key {@code jobs}. */
class JobsTest {

    @Test
    void jobsBecomeOnDemandAndScheduledJobs() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web: {image: shop}
                jobs:
                  seed: {extends: web, triggers: {manual: true}}
                  report:
                    image: report
                    triggers:
                      schedule: [{cron: "0 3 * * *", timezone: Europe/Paris, concurrency: forbid}]
                """);

        assertThat(files.problems()).isEmpty();
        ServiceSpec seed = files.project().services().get("seed").spec();
        assertThat(seed.hasReplicatedJob()).isTrue();
        assertThat(seed.getTask().getContainer().getImage()).isEqualTo("shop");
        assertThat(seed.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.NONE);
        assertThat(seed.getAnnotations().getLabelsMap()).containsEntry("skep.on-demand", "true");
        assertThat(files.project()
                        .services()
                        .get("report")
                        .spec()
                        .getAnnotations()
                        .getLabelsMap())
                .containsEntry("skep.schedule", "0 3 * * *")
                .containsEntry("skep.schedule.timezone", "Europe/Paris");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "jobs: {a: {image: a}} | requires triggers",
                "jobs: {a: {image: a, triggers: {schedule: ['@daily', '@hourly']}}} | exactly one schedule",
                "jobs: {a: {image: a, triggers: {schedule: [{cron: '@daily', concurrency: queue}]}}} | only forbid",
                "services: {a: {image: a, triggers: {manual: true}}} | only an entry of",
                "{services: {a: {image: a}}, jobs: {a: {image: a, triggers: {manual: true}}}} | the same name"
            })
    void reportsInvalidJobs(String file, String message) {
        InMemoryProject files = InMemoryProject.compose(file);

        assertThat(files.read(files.request()).problems())
                .singleElement()
                .matches(Problem::fatal)
                .asString()
                .contains(message);
    }
}
