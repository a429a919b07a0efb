package org.skep.compose.mapping;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ParserMemory;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.TaskSpec;

/**
 * The keys of a service's {@code pre_start} steps. As in Docker Compose, a step is its service, merged with the step's
 * keys. Only the differences are stored.
 */
final class PreStartKeys {

    /** The keys of a service that do not describe a container. */
    private static final Set<String> SERVICE_ONLY = Set.of(
            "build",
            "depends_on",
            "healthcheck",
            "ports",
            "expose",
            "stdin_open",
            "tty",
            "profiles",
            "extends",
            "deploy",
            "develop",
            "restart",
            "scale",
            "attach",
            "container_name",
            "provider",
            "links",
            "external_links",
            "pre_start",
            "post_start",
            "pre_stop",
            "triggers");

    /** Docker Compose rejects unknown keys of a step, unless they are extensions. */
    private static final KeyTable<PreStartStep.Builder> EXTENSION_KEYS = KeyTable.<PreStartStep.Builder>of(SchemaKey.of(
            "timeout",
            ScalarParser.DURATION,
            (step, timeout) -> step.setTimeout(timeout),
            "Time limit of the step; `0s` for no limit. Default: `1h`."));

    private static final KeyTable<PreStartStep.Builder> OWN_KEYS = KeyTable.<PreStartStep.Builder>of(
            SchemaKey.withPath(
                    "per_replica",
                    ScalarParser.BOOLEAN,
                    (step, enabled, where) -> checkPerReplica(enabled, where),
                    "Must be `false`: a step runs once for the whole service."),
            SchemaKey.group("x-skep", EXTENSION_KEYS, ""));

    private static final ValueParser<ServiceEntry> STEP = new ValueParser<>() {
        @Override
        public YamlNode canonicalize(YamlNode node) {
            return ServiceEntry.PARSER.canonicalize(node);
        }

        @Override
        public Optional<KeyTable<?>> nestedKeys() {
            return Optional.of(OWN_KEYS);
        }

        @Override
        public Optional<ServiceEntry> read(YamlNode node, ValuePath where) {
            if (!(node instanceof Mapping)) {
                where.error("expected a mapping, such as command: ...");
                return Optional.empty();
            }
            return Optional.of(new ServiceEntry(node, where));
        }
    };

    /** Steps have no key that identifies them, so the steps of a later file are appended. */
    static final SchemaKey<ComposeServiceDraft> KEY = SchemaKey.withPath(
            "pre_start",
            new ListParser<>(STEP, ListParser.byKey()),
            ComposeServiceDraft::preStart,
            "[Steps](../guides/updates.md#pre-start-steps), such as a database migration, that run in order before the tasks of each new revision start. A step also takes the [keys of a container](services.md#pre-start-steps).");

    private PreStartKeys() {}

    private static void checkPerReplica(boolean enabled, ValuePath where) {
        if (enabled) {
            where.error("a step runs once for the whole service; run per-replica commands in the entrypoint instead");
        }
    }

    /**
     * @param task the service's task, without steps
     * @param reader converts a definition of the service to a task
     */
    static Optional<PreStartStep> read(
            ServiceEntry step, ServiceEntry service, TaskSpec task, Function<ServiceEntry, Optional<TaskSpec>> reader) {
        PreStartStep.Builder result = PreStartStep.newBuilder();
        OWN_KEYS.read(select(step, PreStartKeys::isOwnKey), step.where()).ifPresent(keys -> keys.accept(result));
        SERVICE_ONLY.forEach(key -> step.findPath(key).ifPresent(where -> where.error("a step cannot have this key")));
        if (Stream.of("command", "entrypoint", "image")
                .allMatch(key -> step.findPath(key).isEmpty())) {
            step.where().error("the step has neither a command nor an image");
            return Optional.empty();
        }
        YamlNode inherited = select(service, key -> !key.equals("pre_start"));
        ParserMemory.reserveCopy(inherited);
        YamlNode merged = ServiceEntry.PARSER.merge(
                inherited, select(step, key -> !isOwnKey(key) && !SERVICE_ONLY.contains(key)));
        return reader.apply(new ServiceEntry(merged, step.where())).map(ofStep -> {
            requireSharedSettings(ofStep, task, step.where());
            return new StepDifferences(ofStep, task, key -> step.findPath(key).isPresent())
                    .addTo(result)
                    .build();
        });
    }

    private static boolean isOwnKey(String key) {
        return key.equals("per_replica") || key.equals("x-skep");
    }

    private static Mapping select(ServiceEntry entry, Predicate<String> keys) {
        Map<String, Field> fields = new LinkedHashMap<>(((Mapping) entry.node()).fields());
        fields.keySet().removeIf(keys.negate());
        return new Mapping(entry.node().position(), YamlNode.Tag.NONE, fields);
    }

    private static void requireSharedSettings(TaskSpec step, TaskSpec service, ValuePath where) {
        Function<TaskSpec, List<Object>> shared = task -> List.of(
                task.getContainer().getSecretsList(),
                task.getContainer().getConfigsList(),
                task.getNetworksList(),
                task.getLogDriver(),
                task.getPlacement());
        if (!shared.apply(step).equals(shared.apply(service))) {
            where.error(
                    "a step cannot have other secrets, configs, networks, logging or platform than its service: set the key for the service, or use a job with depends_on");
        }
    }
}
