package org.skep.compose.mapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.compose.schema.CommandParser;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.protocol.PreStartStep;

/** The keys of a service's {@code pre_start} steps. */
final class PreStartKeys {

    /** A command is parsed after its step, because splitting a string depends on the project's dialect. */
    private record Command(YamlNode node, ValuePath where) {}

    private static final class Draft {
        private final PreStartStep.Builder step = PreStartStep.newBuilder();
        private Optional<Command> command = Optional.empty();
    }

    private record Entry(Draft draft, ValuePath where) {}

    /** Docker Compose rejects unknown keys of a step, unless they are extensions. */
    private static final KeyTable<Draft> EXTENSION_KEYS = KeyTable.<Draft>of(SchemaKey.of(
            "timeout",
            ScalarParser.DURATION,
            (draft, timeout) -> draft.step.setTimeout(timeout),
            "Time limit of the step; `0s` for no limit. Default: `1h`."));

    private static final KeyTable<Draft> STEP_KEYS = KeyTable.<Draft>of(
            new SchemaKey<Draft>(
                    "command",
                    CommandParser.INSTANCE,
                    (draft, node, where) -> draft.command = Optional.of(new Command(node, where)),
                    "Arguments for the image's entrypoint. Required unless the step has an `image`."),
            SchemaKey.of(
                    "image",
                    ScalarParser.STRING,
                    (draft, image) -> draft.step.setImage(image),
                    "Image of the step. Default: the service's image."),
            SchemaKey.of(
                    "user",
                    ScalarParser.STRING,
                    (draft, user) -> draft.step.setUser(user),
                    "`NAME` or `UID`. Default: the service's user, unless the step has an `image`."),
            SchemaKey.of(
                    "working_dir",
                    ScalarParser.STRING,
                    (draft, path) -> draft.step.setDir(path),
                    "Working directory. Default: the service's directory, unless the step has an `image`."),
            SchemaKey.of(
                    "environment",
                    KeyValueParser.VARIABLES,
                    PreStartKeys::setEnvironment,
                    "Variables that extend or override the service's variables."),
            SchemaKey.of(
                    "privileged",
                    ScalarParser.BOOLEAN,
                    (draft, enabled) -> draft.step.setPrivileged(enabled),
                    "Run the step in a privileged container."),
            SchemaKey.withPath(
                    "per_replica",
                    ScalarParser.BOOLEAN,
                    (draft, enabled, where) -> checkPerReplica(enabled, where),
                    "Must be `false`: a step runs once for the whole service."),
            SchemaKey.group("x-skep", EXTENSION_KEYS, ""));

    private static final MappingParser<Draft, Entry> STEP =
            new MappingParser<>(STEP_KEYS, Draft::new, (draft, where) -> Optional.of(new Entry(draft, where)));

    /** Steps have no key that identifies them, so the steps of a later file are appended. */
    private static final ListParser<Entry> STEPS = new ListParser<>(STEP, ListParser.byKey());

    static final SchemaKey<ComposeServiceDraft> KEY = SchemaKey.withPath(
            "pre_start",
            STEPS,
            PreStartKeys::addSteps,
            "[Steps](../guides/updates.md#pre-start-steps), such as a database migration, that run in order before the tasks of each new revision start.");

    private PreStartKeys() {}

    /** Sorts the variables, so that their order in the file does not change the service. */
    private static void setEnvironment(Draft draft, Map<String, String> variables) {
        new TreeMap<>(variables).forEach((name, value) -> draft.step.addEnv(name + "=" + value));
    }

    private static void checkPerReplica(boolean enabled, ValuePath where) {
        if (enabled) {
            where.error("a step runs once for the whole service; run per-replica commands in the entrypoint instead");
        }
    }

    private static void addSteps(ComposeServiceDraft service, List<Entry> entries, ValuePath where) {
        for (Entry entry : entries) {
            PreStartStep.Builder step = entry.draft().step;
            Optional<List<String>> words = parseCommand(service, entry.draft());
            if (words.isEmpty()) {
                // The parser has reported the error.
                continue;
            }
            if (words.get().isEmpty() && step.getImage().isEmpty()) {
                entry.where().error("the step has neither a command nor an image");
            } else {
                service.addPreStartStep(step.addAllCommand(words.get()).build(), where);
            }
        }
    }

    /** Returns no words if the step has no command, and empty if the command is invalid. */
    private static Optional<List<String>> parseCommand(ComposeServiceDraft service, Draft draft) {
        if (draft.command.isEmpty()) {
            return Optional.of(List.of());
        }
        Command command = draft.command.get();
        return CommandParser.INSTANCE.read(command.node(), service.project().dialect(), command.where());
    }
}
