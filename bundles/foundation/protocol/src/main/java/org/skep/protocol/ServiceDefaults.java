package org.skep.protocol;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Duration;
import java.util.Optional;

/** The defaults for the unset parts of a service specification. */
public final class ServiceDefaults {

    private static final Duration FIVE_SECONDS =
            Duration.newBuilder().setSeconds(5).build();
    private static final Duration TEN_SECONDS =
            Duration.newBuilder().setSeconds(10).build();

    /**
     * The default update and rollback configuration. An all-zero protobuf message would update all tasks at once,
     * without monitoring them.
     */
    public static final UpdateConfig UPDATE =
            UpdateConfig.newBuilder().setParallelism(1).setMonitor(FIVE_SECONDS).build();

    /** The default restart policy. An all-zero protobuf message would never restart a task. */
    public static final RestartPolicy RESTART = RestartPolicy.newBuilder()
            .setCondition(RestartPolicy.RestartCondition.ANY)
            .setDelay(FIVE_SECONDS)
            .build();

    private ServiceDefaults() {}

    /** Returns the specification with all defaults filled in. */
    public static ServiceSpec fill(ServiceSpec spec) {
        ServiceSpec.Builder full = spec.toBuilder();
        boolean job = spec.hasReplicatedJob() || spec.hasGlobalJob();
        if (!job && !spec.hasUpdate()) {
            full.setUpdate(UPDATE);
        }
        if (!job && !spec.hasRollback()) {
            full.setRollback(UPDATE);
        }
        if (!spec.getTask().hasRestart()) {
            full.getTaskBuilder().setRestart(RESTART);
        }
        ContainerSpec.Builder container = full.getTaskBuilder().getContainerBuilder();
        if (!container.hasStopGracePeriod()) {
            container.setStopGracePeriod(TEN_SECONDS);
        }
        if (!container.hasInit()) {
            container.setInit(BoolValue.of(false));
        }
        return full.build();
    }

    /** Returns how long a new task may take to run; empty for no limit. */
    public static Optional<java.time.Duration> maxWait(UpdateConfig config) {
        return Optional.of(config.hasMaxWait() ? Times.duration(config.getMaxWait()) : java.time.Duration.ofMinutes(10))
                .filter(limit -> !limit.isZero());
    }

    /** Returns whether a new task starts before the old task stops. Only one task at a time can have a static address. */
    public static boolean startsFirst(UpdateConfig config, ServiceSpec spec) {
        return config.getOrder() == UpdateConfig.UpdateOrder.START_FIRST
                && spec.getTask().getNetworksList().stream().allMatch(network -> network.getAddressesCount() == 0);
    }

    /** Returns whether a command has stopped the service, which keeps its containers and its number of replicas. */
    public static boolean isStopped(ServiceSpec spec) {
        return spec.getStopped()
                || spec.getReplicated().getResting() && spec.getReplicated().getReplicas() == 0;
    }

    /** Returns the specification that a stopped service had before the stop. */
    public static ServiceSpec withoutStop(ServiceSpec spec, long replicasBeforeStop) {
        ServiceSpec.Builder started = spec.toBuilder().clearStopped();
        if (spec.hasReplicated() && isStopped(spec) && replicasBeforeStop > 0) {
            started.getReplicatedBuilder().setReplicas(replicasBeforeStop).clearResting();
        }
        return started.build();
    }

    /** Returns whether a change is only a stop or a start. */
    public static boolean onlyStopsOrStarts(Service before, ServiceSpec next) {
        long replicas = isStopped(before.getSpec())
                ? before.getReplicasBeforeStop()
                : before.getSpec().getReplicated().getReplicas();
        return isStopped(before.getSpec()) != isStopped(next)
                && withoutStop(before.getSpec(), replicas).equals(withoutStop(next, replicas));
    }
}
