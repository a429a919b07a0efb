package org.skep.command.support.field;

import java.util.List;
import org.skep.command.support.value.NumberParser;
import org.skep.docker.json.ContainerFields;
import org.skep.docker.json.Field;
import org.skep.protocol.HealthConfig;

/** The service settings for health checks. */
final class HealthFields {

    static final List<ServiceSetting<?>> ALL = List.of(
            setting(ContainerFields.HEALTH_TEST, FlagType.COMMAND)
                    .flag(ServiceFlag.single(
                            "--health-cmd", "Command to run to check health", FlagType.TEXT, HealthFields::setCommand)),
            setting(ContainerFields.HEALTH_INTERVAL, FlagType.DURATION)
                    .flag("--health-interval", "Time between running the check"),
            setting(ContainerFields.HEALTH_TIMEOUT, FlagType.DURATION)
                    .flag("--health-timeout", "Maximum time to allow one check to run"),
            setting(ContainerFields.HEALTH_START_PERIOD, FlagType.DURATION)
                    .flag("--health-start-period", "Time for the container to start before failures count"),
            setting(ContainerFields.HEALTH_START_INTERVAL, FlagType.DURATION)
                    .flag("--health-start-interval", "Time between checks during the start period"),
            setting(ContainerFields.HEALTH_RETRIES, FlagType.of("N", NumberParser::retries))
                    .flag("--health-retries", "Consecutive failures needed to report unhealthy")
                    // --no-healthcheck is applied last, because it clears the other health check settings.
                    .flag(ServiceFlag.single(
                            "--no-healthcheck",
                            "Disable any health check that the image defines",
                            FlagType.BOOLEAN,
                            HealthFields::disable)));

    private HealthFields() {}

    private static <T> ServiceSetting<T> setting(Field<T> field, FlagType<T> type) {
        return ServiceSetting.of(field, type).withInitializer(ServiceDraft::health);
    }

    static void check(ParsedFlags flags) {
        boolean disabled = flags.<Boolean>value("--no-healthcheck").orElse(false);
        ALL.stream()
                .map(setting -> setting.flags().get(0).name())
                .filter(flag -> disabled && flags.has(flag))
                .findFirst()
                .ifPresent(flag -> {
                    throw flags.usageError("--no-healthcheck cannot be combined with " + flag);
                });
    }

    private static void setCommand(ServiceDraft draft, String command) {
        HealthConfig.Builder health = draft.health().clearTest();
        if (!command.isEmpty()) {
            health.addTest("CMD-SHELL").addTest(command);
        }
    }

    private static void disable(ServiceDraft draft, boolean disabled) {
        if (disabled) {
            draft.container().setHealthcheck(HealthConfig.newBuilder().addTest("NONE"));
        }
    }
}
