package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.protocol.EndpointSpec.ResolutionMode;
import org.skep.protocol.PlacementPreference;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.SpreadOver;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.value.Ratio;
import org.skep.rules.Constraint;
import org.skep.rules.InvalidConstraintException;

/** The keys of a service's {@code deploy} section. */
final class DeployKeys {

    private static final long MAX_TASKS = 1_000_000;

    private static final ValueParser<List<PlacementPreference>> PREFERENCES = new ListParser<>(
            new MappingParser<>(
                    KeyTable.<SpreadOver.Builder>of(SchemaKey.of(
                            "spread",
                            ScalarParser.STRING,
                            (spread, label) -> spread.setSpreadDescriptor(label),
                            "Node label to spread tasks over, such as `node.labels.zone`.")),
                    SpreadOver::newBuilder,
                    (spread, where) -> Optional.of(
                            PlacementPreference.newBuilder().setSpread(spread).build())),
            YamlNode::position);

    private static final KeyTable<ComposeServiceDraft> PLACEMENT = KeyTable.<ComposeServiceDraft>of(
            SchemaKey.withPath(
                    "constraints",
                    StringListParser.INSTANCE,
                    DeployKeys::addConstraints,
                    "Placement constraints, such as `node.role==manager`."),
            SchemaKey.of(
                    "preferences",
                    PREFERENCES,
                    (service, preferences) -> service.placement().addAllPreferences(preferences),
                    "Placement preferences."),
            SchemaKey.of(
                    "max_replicas_per_node",
                    ScalarParser.number(0, MAX_TASKS),
                    (service, max) -> service.placement().setMaxReplicas(max),
                    "Maximum number of tasks per node."));

    static final KeyTable<ComposeServiceDraft> KEYS = KeyTable.<ComposeServiceDraft>of(
            SchemaKey.of(
                    "mode",
                    ScalarParser.oneOf(ComposeServiceDraft.Mode.class),
                    ComposeServiceDraft::mode,
                    "`replicated`, `global`, `replicated-job` or `global-job`."),
            SchemaKey.of(
                    "replicas",
                    ScalarParser.number(0, MAX_TASKS),
                    ComposeServiceDraft::replicas,
                    "Number of tasks. Default: 1."),
            SchemaKey.of(
                    "labels",
                    KeyValueParser.LABELS,
                    (service, labels) -> service.spec().getAnnotationsBuilder().putAllLabels(labels),
                    "Service labels, which tools such as Traefik read."),
            SchemaKey.of(
                    "endpoint_mode",
                    ScalarParser.oneOf(ResolutionMode.class),
                    (service, mode) -> service.spec().getEndpointBuilder().setMode(mode),
                    "`vip`: the service name resolves to one virtual IP. `dnsrr`: it resolves to the task addresses."),
            SchemaKey.group("placement", PLACEMENT, ""),
            SchemaKey.group("resources", ResourceLimitKeys.KEYS, ""),
            SchemaKey.of(
                    "restart_policy",
                    RestartKeys.PARSER,
                    (service, policy) -> service.task().setRestart(policy),
                    "Whether and how tasks are restarted when they exit."),
            SchemaKey.of(
                    "update_config",
                    updateConfigParser(Set.of()),
                    (service, update) -> service.spec().setUpdate(update),
                    "Rolling update settings."),
            SchemaKey.of(
                    "rollback_config",
                    updateConfigParser(Set.of(FailureAction.ROLLBACK)),
                    (service, update) -> service.spec().setRollback(update),
                    "Rollback settings, with the same keys as `update_config`."));

    private DeployKeys() {}

    private static ValueParser<UpdateConfig> updateConfigParser(Set<FailureAction> excludedActions) {
        return new MappingParser<>(
                KeyTable.<UpdateConfig.Builder>of(
                        SchemaKey.of(
                                "parallelism",
                                ScalarParser.number(0, MAX_TASKS),
                                (update, tasks) -> update.setParallelism(tasks),
                                "Number of tasks to update at a time; 0 for all. Default: 1."),
                        SchemaKey.of(
                                "delay",
                                ScalarParser.DURATION,
                                (update, delay) -> update.setDelay(delay),
                                "Delay between updating groups of tasks."),
                        SchemaKey.of(
                                "failure_action",
                                ScalarParser.oneOf(FailureAction.class, excludedActions),
                                (update, action) -> update.setFailureAction(action),
                                "`pause` (default), `continue`, or, in `update_config` only, `rollback`."),
                        SchemaKey.of(
                                "monitor",
                                ScalarParser.DURATION,
                                (update, time) -> update.setMonitor(time),
                                "Time to monitor each new task for failure. Default: 5s."),
                        SchemaKey.of(
                                "max_failure_ratio",
                                ScalarParser.of(Ratio::parse),
                                (update, ratio) -> update.setMaxFailureRatio(ratio),
                                "Fraction of tasks that may fail during the update. Default: 0."),
                        SchemaKey.of(
                                "order",
                                ScalarParser.oneOf(UpdateOrder.class),
                                (update, order) -> update.setOrder(order),
                                "`stop-first` (default) or `start-first`.")),
                ServiceDefaults.UPDATE::toBuilder,
                (update, where) -> Optional.of(update.build()));
    }

    private static void addConstraints(ComposeServiceDraft service, List<String> constraints, ValuePath where) {
        for (String constraint : constraints) {
            try {
                Constraint.parse(constraint);
                service.placement().addConstraints(constraint);
            } catch (InvalidConstraintException e) {
                where.error(e.getMessage());
            }
        }
    }
}
