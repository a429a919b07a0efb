package org.skep.compose.mapping;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.Dependency;
import org.skep.compose.Dependency.Condition;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.NamedMapParser;
import org.skep.compose.schema.RewritingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.value.ValueException;

/** The table of all service keys. */
final class ServiceKeys {

    private static final String NO_HOOKS = "`pre_start` is the only supported lifecycle hook";

    private static final class DependencyDraft {
        private Condition condition = Condition.SERVICE_STARTED;
        private boolean required = true;
        private boolean restart;
    }

    private static final ValueParser<Dependency> DEPENDENCY = new MappingParser<>(
            KeyTable.<DependencyDraft>of(
                    SchemaKey.of(
                            "condition",
                            ScalarParser.of(ServiceKeys::parseCondition),
                            (dependency, condition) -> dependency.condition = condition,
                            "`service_started`, `service_healthy` or `service_completed_successfully`."),
                    SchemaKey.of(
                            "restart",
                            ScalarParser.BOOLEAN,
                            (dependency, enabled) -> dependency.restart = enabled,
                            "If `true`, `compose` restarts this service whenever `compose` restarts or recreates the dependency."),
                    SchemaKey.of(
                            "required",
                            ScalarParser.BOOLEAN,
                            (dependency, enabled) -> dependency.required = enabled,
                            "If `false`, the dependency may be missing from the project.")),
            DependencyDraft::new,
            (dependency, where) ->
                    Optional.of(new Dependency(dependency.condition, dependency.required, dependency.restart)));

    private static final ValueParser<Map<String, Dependency>> DEPENDENCIES =
            new NamedMapParser<>(new RewritingParser<>(ServiceKeys::withCondition, DEPENDENCY));

    private static final List<SchemaKey<ComposeServiceDraft>> OTHER_KEYS = List.of(
            SchemaKey.of(
                    "container_name",
                    ScalarParser.STRING,
                    ComposeServiceDraft::containerName,
                    "Adds a DNS alias on the service's networks, but does not rename the container."),
            SchemaKey.of(
                    "depends_on",
                    DEPENDENCIES,
                    ComposeServiceDraft::dependsOn,
                    "Dependencies and their conditions. The service's tasks start only when the conditions are met, even after a reboot."),
            SchemaKey.of(
                    "profiles",
                    StringListParser.INSTANCE,
                    ComposeServiceDraft::profiles,
                    "The service is part of the project only if one of these profiles is active."),
            SchemaKey.of(
                    "pull_policy",
                    ScalarParser.STRING,
                    ComposeServiceDraft::pullPolicy,
                    "When `compose` pulls the image: `missing` (default), `always` or `never`. `build` rebuilds the image. `stack deploy` behaves like `always`, and warns about other values."),
            SchemaKey.unsupported("pull_refresh_after", "use `compose pull` instead"),
            SchemaKey.ignored(
                    "extends",
                    "Inherit from a service in this file or another `file`. The extending service's keys take precedence."),
            SchemaKey.ignored("attach", "Ignored."),
            SchemaKey.ignored("develop", "Ignored. Only `docker compose watch` uses it."),
            SchemaKey.unsupported("annotations", "use `labels` instead"),
            PreStartKeys.KEY,
            JobKeys.KEY,
            SchemaKey.unsupported("post_start", NO_HOOKS),
            SchemaKey.unsupported("pre_stop", NO_HOOKS),
            SchemaKey.unsupported("models", "services can run only images"),
            SchemaKey.rejected("provider", "services can run only images"),
            SchemaKey.group("deploy", DeployKeys.KEYS, "Swarm deployment settings."),
            ServiceOptionKeys.KEY);

    static final KeyTable<ComposeServiceDraft> KEYS = KeyTable.of(List.of(
            ContainerKeys.ALL,
            StorageKeys.ALL,
            NetworkKeys.ALL,
            KernelKeys.ALL,
            HostAccessKeys.ALL,
            ResourceLimitKeys.LEGACY,
            OTHER_KEYS));

    private ServiceKeys() {}

    /**
     * Expands a dependency that is only a name to {@code condition: service_started}, so that it overrides the
     * condition from an earlier file.
     */
    private static YamlNode withCondition(YamlNode dependency) {
        return dependency instanceof Scalar scalar && !scalar.isPresent() && scalar.tag() != YamlNode.Tag.RESET
                ? MappingParser.mapping(scalar, "condition", "service_started")
                : dependency;
    }

    private static Condition parseCondition(String text) {
        for (Condition condition : Condition.values()) {
            if (condition.name().toLowerCase(Locale.ROOT).equals(text)) {
                return condition;
            }
        }
        throw new ValueException(
                text, "a condition", "use service_started, service_healthy or service_completed_successfully");
    }
}
