package org.skep.command.support.field;

import com.google.protobuf.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.docker.json.RolloutFields;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.value.Ratio;

/** The service settings for rolling updates ({@code --update-*}) and rollbacks ({@code --rollback-*}). */
final class UpdateFields {

    private static final FlagType<Float> RATIO =
            FlagType.of("RATIO", Ratio::parse).withFormatter(Ratio::print);
    private static final FlagType<UpdateOrder> ORDER =
            FlagType.oneOf("ORDER", UpdateOrder.class, EnumSet.of(UpdateOrder.UNRECOGNIZED));

    static final List<ServiceSetting<?>> ALL = Stream.concat(
                    createSettings(
                            RolloutFields.UPDATE,
                            ServiceDraft::update,
                            "update",
                            "an update",
                            "pause, continue, rollback",
                            EnumSet.of(FailureAction.UNRECOGNIZED)),
                    createSettings(
                            RolloutFields.ROLLBACK,
                            ServiceDraft::rollback,
                            "rollback",
                            "a rollback",
                            "pause, continue",
                            EnumSet.of(FailureAction.UNRECOGNIZED, FailureAction.ROLLBACK)))
            .toList();

    private UpdateFields() {}

    private static Stream<ServiceSetting<?>> createSettings(
            RolloutFields fields,
            Consumer<ServiceDraft> initializer,
            String verb,
            String operationPhrase,
            String actionNames,
            EnumSet<FailureAction> excludedActions) {
        String prefix = "--" + verb + "-";
        Function<Duration, String> unlessZero = time -> time.equals(Duration.getDefaultInstance())
                ? ""
                : FlagType.DURATION.text().apply(time);
        return Stream.of(
                ServiceSetting.of(fields.parallelism(), FlagType.TASK_COUNT)
                        .withInitializer(initializer)
                        .flag(
                                prefix + "parallelism",
                                "Maximum number of tasks replaced at a time (default 1, 0 for all)"),
                ServiceSetting.of(fields.delay(), FlagType.DURATION)
                        .withInitializer(initializer)
                        .label("Delay", unlessZero)
                        .flag(prefix + "delay", "Delay between task replacements (default 0s)"),
                ServiceSetting.of(fields.monitor(), FlagType.DURATION)
                        .withInitializer(initializer)
                        .label("Monitoring Period", unlessZero)
                        .flag(prefix + "monitor", "How long to monitor each new task for failure (default 5s)"),
                ServiceSetting.of(fields.maxFailureRatio(), RATIO)
                        .withInitializer(initializer)
                        .label("Max failure ratio")
                        .flag(
                                prefix + "max-failure-ratio",
                                "Fraction of tasks that may fail during " + operationPhrase + ", 0 to 1 (default 0)"),
                ServiceSetting.of(
                                fields.failureAction(), FlagType.oneOf("ACTION", FailureAction.class, excludedActions))
                        .withInitializer(initializer)
                        .label("On failure")
                        .flag(
                                prefix + "failure-action",
                                "Action when " + operationPhrase + " fails: " + actionNames + " (default pause)"),
                ServiceSetting.of(fields.order(), ORDER)
                        .withInitializer(initializer)
                        .label(Character.toUpperCase(verb.charAt(0)) + verb.substring(1) + " order")
                        .flag(
                                prefix + "order",
                                "Order of task replacement: stop-first or start-first (default stop-first)"),
                ServiceSetting.of(fields.maxWait(), FlagType.DURATION)
                        .withInitializer(initializer)
                        .label("Max wait")
                        .flag(
                                prefix + "max-wait",
                                "How long to wait for a new task to run before " + operationPhrase
                                        + " is paused (default 10m, 0 for no limit)"));
    }

    /** Rejects these flags for jobs, which run again instead of being updated in place. */
    static void check(ParsedFlags flags, PlacementFields.Mode mode) {
        ALL.stream()
                .map(setting -> setting.flags().get(0).name())
                .filter(name -> mode.isJob() && flags.has(name))
                .findFirst()
                .ifPresent(name -> {
                    throw flags.usageError(name + " cannot be used with a job: an update runs the job again");
                });
    }
}
