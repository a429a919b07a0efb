package org.skep.orchestrator.update;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.rules.CheckedUpdates;

/**
 * The effective settings of a rolling update or rollback.
 *
 * @param parallelism the number of slots updated at once; 0 for all
 * @param monitor how long a new task is monitored for failure
 * @param maxWait how long a new task may take to reach RUNNING; empty for no limit
 */
public record UpdateSettings(
        long parallelism,
        Duration delay,
        FailureAction onFailure,
        Duration monitor,
        float maxFailureRatio,
        UpdateOrder order,
        Optional<Duration> maxWait) {

    private static final Duration DEFAULT_MONITOR = Duration.ofSeconds(5);
    private static final UpdateConfig DEFAULT_CONFIG =
            UpdateConfig.newBuilder().setParallelism(1).build();

    /** Uses the rollback config while a rollback is in progress. */
    static UpdateSettings of(Service service) {
        ServiceSpec spec = service.getSpec();
        if (UpdateStates.isRollingBack(service)) {
            return of(spec.hasRollback() ? spec.getRollback() : DEFAULT_CONFIG, spec);
        }
        UpdateSettings settings = configured(spec);
        return CheckedUpdates.isUnpromoted(service) ? settings.forCanaries() : settings;
    }

    /** Returns the update config, with which a drain also replaces the service's tasks. */
    public static UpdateSettings configured(ServiceSpec spec) {
        return of(spec.hasUpdate() ? spec.getUpdate() : DEFAULT_CONFIG, spec);
    }

    /** All canaries start at once beside the old tasks, and are monitored until the promotion. */
    private UpdateSettings forCanaries() {
        return new UpdateSettings(
                0,
                Duration.ZERO,
                onFailure,
                ChronoUnit.CENTURIES.getDuration(),
                maxFailureRatio,
                UpdateOrder.START_FIRST,
                maxWait);
    }

    private static UpdateSettings of(UpdateConfig config, ServiceSpec spec) {
        return new UpdateSettings(
                config.getParallelism(),
                Times.duration(config.getDelay()),
                config.getFailureAction(),
                config.hasMonitor() ? Times.duration(config.getMonitor()) : DEFAULT_MONITOR,
                config.getMaxFailureRatio(),
                ServiceDefaults.startsFirst(config, spec) ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST,
                ServiceDefaults.maxWait(config));
    }

    public boolean startFirst() {
        return order == UpdateOrder.START_FIRST;
    }

    /** Returns how long to monitor after the last slot is updated. */
    Duration finalMonitorPeriod() {
        return delay.compareTo(monitor) >= 0 ? delay.plusSeconds(1) : monitor;
    }
}
