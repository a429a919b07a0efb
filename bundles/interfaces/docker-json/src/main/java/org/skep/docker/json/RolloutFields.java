package org.skep.docker.json;

import com.google.protobuf.Duration;
import java.math.BigDecimal;
import java.util.List;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.value.Ratio;

/**
 * The fields of a service's UpdateConfig or RollbackConfig.
 *
 * @param maxWait the MaxWait field, which is a Skep extension
 */
public record RolloutFields(
        Field<Long> parallelism,
        Field<Duration> delay,
        Field<FailureAction> failureAction,
        Field<Duration> monitor,
        Field<Float> maxFailureRatio,
        Field<UpdateOrder> order,
        Field<Duration> maxWait) {

    public static final RolloutFields UPDATE = of(new Part<>(
            "UpdateConfig",
            ServiceSpec::hasUpdate,
            ServiceSpec::getUpdate,
            ServiceSpec.Builder::getUpdateBuilder,
            ServiceSpec.Builder::getUpdateBuilder));
    public static final RolloutFields ROLLBACK = of(new Part<>(
            "RollbackConfig",
            ServiceSpec::hasRollback,
            ServiceSpec::getRollback,
            ServiceSpec.Builder::getRollbackBuilder,
            ServiceSpec.Builder::getRollbackBuilder));

    private static RolloutFields of(Part<UpdateConfig, UpdateConfig.Builder> configMessage) {
        return new RolloutFields(
                configMessage.field(
                        "Parallelism",
                        Form.COUNT,
                        UpdateConfig::getParallelism,
                        UpdateConfig.Builder::setParallelism,
                        config -> true),
                configMessage.field(
                        "Delay",
                        Form.SOME_DURATION,
                        UpdateConfig::getDelay,
                        UpdateConfig.Builder::setDelay,
                        UpdateConfig::hasDelay),
                configMessage.field(
                        "FailureAction",
                        Form.word(FailureAction.class),
                        UpdateConfig::getFailureAction,
                        UpdateConfig.Builder::setFailureAction),
                configMessage.field(
                        "Monitor",
                        Form.SOME_DURATION,
                        UpdateConfig::getMonitor,
                        UpdateConfig.Builder::setMonitor,
                        UpdateConfig::hasMonitor),
                configMessage
                        .field(
                                "MaxFailureRatio",
                                new Form<>(
                                        ratio -> new BigDecimal(Ratio.print(ratio)), value -> (float) value.decimal()),
                                UpdateConfig::getMaxFailureRatio,
                                UpdateConfig.Builder::setMaxFailureRatio)
                        .always(),
                configMessage.field(
                        "Order", Form.word(UpdateOrder.class), UpdateConfig::getOrder, UpdateConfig.Builder::setOrder),
                configMessage.field(
                        "MaxWait",
                        Form.DURATION,
                        UpdateConfig::getMaxWait,
                        UpdateConfig.Builder::setMaxWait,
                        UpdateConfig::hasMaxWait));
    }

    List<Field<?>> all() {
        return List.of(parallelism, delay, failureAction, monitor, maxFailureRatio, order, maxWait);
    }
}
