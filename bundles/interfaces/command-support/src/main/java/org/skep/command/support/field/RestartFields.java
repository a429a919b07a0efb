package org.skep.command.support.field;

import java.util.EnumSet;
import java.util.List;
import org.skep.command.support.value.NumberParser;
import org.skep.docker.json.Field;
import org.skep.docker.json.TaskFields;
import org.skep.protocol.RestartPolicy.RestartCondition;

/** The service settings for the restart policy. */
final class RestartFields {

    private static final FlagType<RestartCondition> CONDITION =
            FlagType.oneOf("CONDITION", RestartCondition.class, EnumSet.of(RestartCondition.UNRECOGNIZED));

    static final List<ServiceSetting<?>> ALL = List.of(
            setting(TaskFields.RESTART_CONDITION, CONDITION)
                    .flag(
                            "--restart-condition",
                            "Restart when condition is met: none, on-failure or any (default any)"),
            setting(TaskFields.RESTART_DELAY, FlagType.DURATION)
                    .flag("--restart-delay", "Delay between restart attempts (default 5s)"),
            setting(TaskFields.RESTART_ATTEMPTS, FlagType.of("N", NumberParser::attempts))
                    .label("MaxAttempts", attempts -> attempts == 0 ? "" : attempts.toString())
                    .flag("--restart-max-attempts", "Maximum number of restarts before giving up (default unlimited)"),
            setting(TaskFields.RESTART_WINDOW, FlagType.DURATION)
                    .flag("--restart-window", "Time window in which restart attempts are counted (default unlimited)"));

    private RestartFields() {}

    private static <T> ServiceSetting<T> setting(Field<T> field, FlagType<T> type) {
        return ServiceSetting.of(field, type).withInitializer(ServiceDraft::restart);
    }
}
