package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode.Scalar;

/** The triggers of an entry of {@code jobs}, which become the options of an on-demand or a scheduled job. */
final class JobKeys {

    private static final class Schedule {
        private String cron = "";
        private String timezone = "";
    }

    private static final MappingParser<Schedule, Schedule> SCHEDULE = new MappingParser<>(
            KeyTable.<Schedule>of(
                    SchemaKey.of(
                            "cron", ScalarParser.STRING, (schedule, cron) -> schedule.cron = cron, "Cron expression."),
                    SchemaKey.of(
                            "timezone",
                            ScalarParser.STRING,
                            (schedule, zone) -> schedule.timezone = zone,
                            "Time zone. Default: UTC."),
                    only("concurrency", "forbid", "for other policies, use x-skep.schedule.overlap"),
                    only("missed_fires", "one", "Skep starts one run for the missed times of the last hour")),
            Schedule::new,
            (schedule, where) -> Optional.of(schedule),
            node -> MappingParser.mapping((Scalar) node, "cron", ((Scalar) node).text()));

    private static final KeyTable<ComposeServiceDraft> TRIGGERS = KeyTable.<ComposeServiceDraft>of(
            SchemaKey.withPath(
                    "manual",
                    ScalarParser.BOOLEAN,
                    (job, manual, where) -> checkManual(manual, where),
                    "Every job can be started with `service run` or `compose run`, so `false` has no effect."),
            SchemaKey.withPath(
                    "schedule",
                    new ListParser<>(SCHEDULE, ListParser.byKey()),
                    JobKeys::setSchedule,
                    "One cron expression, or one mapping."));

    static final SchemaKey<ComposeServiceDraft> KEY = SchemaKey.withPath(
            "triggers",
            TRIGGERS,
            (job, triggers, where) -> {
                triggers.accept(job);
                if (!job.spec().getAnnotations().containsLabels("skep.schedule")) {
                    job.setJobLabel("skep.on-demand", "true");
                }
            },
            "Only for an entry of `jobs`, which requires the key. A deploy does not start such a [job](../guides/scheduled-jobs.md).");

    private JobKeys() {}

    private static SchemaKey<Schedule> only(String name, String supported, String reason) {
        return SchemaKey.withPath(
                name,
                ScalarParser.STRING,
                (schedule, value, where) -> {
                    if (!value.equals(supported)) {
                        where.error("only " + supported + " is supported: " + reason);
                    }
                },
                "Must be `" + supported + "`: " + reason + ".");
    }

    private static void checkManual(boolean manual, ValuePath where) {
        if (!manual) {
            where.warn("this key has no effect: a user who may manage services can run any job");
        }
    }

    private static void setSchedule(ComposeServiceDraft job, List<Schedule> schedules, ValuePath where) {
        if (schedules.size() != 1 || schedules.getFirst().cron.isBlank()) {
            where.error("expected exactly one schedule, with a cron expression");
            return;
        }
        job.setJobLabel("skep.schedule", schedules.getFirst().cron);
        if (!schedules.getFirst().timezone.isEmpty()) {
            job.setJobLabel("skep.schedule.timezone", schedules.getFirst().timezone);
        }
    }
}
