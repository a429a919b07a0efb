package org.skep.compose.key;

import com.google.protobuf.BoolValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.skep.compose.form.Command;
import org.skep.compose.form.Key;
import org.skep.compose.form.Pairs;
import org.skep.compose.form.Texts;
import org.skep.compose.form.Value;
import org.skep.compose.form.Where;
import org.skep.compose.tree.Node;
import org.skep.compose.tree.Node.Fields;
import org.skep.compose.tree.Node.Items;
import org.skep.protocol.ContainerSpec.Isolation;
import org.skep.protocol.Platform;
import org.skep.protocol.value.ValueException;

/** What the tasks of a service run. */
final class RunKeys {

    /** The engine's word for no entrypoint, since no words at all are the image's. */
    private static final List<String> NONE = List.of("");

    private static final Pattern PLATFORM = Pattern.compile("([a-z]+)(?:/([a-z0-9_]+)(?:/v\\d+)?)?");

    static final List<Key<ServiceDraft>> ALL = List.of(
            Key.of(
                    "image",
                    Value.TEXT,
                    ServiceDraft::image,
                    "The image. One from `build` alone is called `PROJECT-SERVICE`."),
            Key.of(
                    "build",
                    BuildKeys.FORM,
                    ServiceDraft::build,
                    "How `compose build` makes the image. A swarm takes it from a registry."),
            command(
                    "command",
                    (service, words) -> service.container().addAllArgs(words),
                    "Arguments. A text is [split into words](#commands), but no shell runs."),
            command(
                    "entrypoint",
                    (service, words) -> service.container().addAllCommand(words.isEmpty() ? NONE : words),
                    "The command itself, in place of the image's; `[]` or an empty text for none."),
            Key.of(
                    "working_dir",
                    Value.TEXT,
                    (service, path) -> service.container().setDir(path),
                    "Directory in the container."),
            Key.of(
                    "user",
                    Value.TEXT,
                    (service, user) -> service.container().setUser(user),
                    "`NAME` or `UID`, with `:GROUP` if need be."),
            Key.of(
                    "group_add",
                    Texts.LIST,
                    (service, groups) -> service.container().addAllGroups(groups),
                    "More groups of the user."),
            Key.checked(
                    "hostname", Value.TEXT, ServiceDraft::hostname, "May be a template such as `{{.Node.Hostname}}`."),
            Key.of("tty", Value.SWITCH, (service, on) -> service.container().setTty(on), "A terminal."),
            Key.of(
                    "stdin_open",
                    Value.SWITCH,
                    (service, on) -> service.container().setOpenStdin(on),
                    "Keep standard input open."),
            Key.of(
                    "init",
                    Value.SWITCH,
                    (service, on) -> service.container().setInit(BoolValue.of(on)),
                    "A first process that forwards signals and reaps others."),
            Key.of(
                    "stop_signal",
                    Value.TEXT,
                    (service, signal) -> service.container().setStopSignal(signal),
                    "Such as `SIGQUIT`."),
            Key.of(
                    "stop_grace_period",
                    Value.DURATION,
                    (service, period) -> service.container().setStopGracePeriod(period),
                    "Time to stop before the kill, 10s by default."),
            Key.of(
                    "healthcheck",
                    HealthKeys.FORM,
                    (service, check) -> service.container().setHealthcheck(check),
                    "How tasks are told to be well."),
            Key.of(
                    "env_file",
                    EnvFiles.FORM,
                    ServiceDraft::envFiles,
                    "Files of variables: `.env` syntax, `required: false` for those that may be missing, `format: raw` for values as they are."),
            new Key<>(
                    "environment",
                    Pairs.VARIABLES,
                    RunKeys::environment,
                    "Variables. One without a value has that of the user, or is unset in the container. They win over `env_file`."),
            new Key<>("label_file", Texts.LIST, RunKeys::labelFiles, "Files of container labels."),
            Key.of(
                    "labels",
                    Pairs.LABELS,
                    (service, labels) -> service.container().putAllLabels(labels),
                    "Labels of the containers. Those of the service are `deploy.labels`."),
            Key.of(
                    "logging",
                    LogKeys.FORM,
                    (service, driver) -> service.task().setLogDriver(driver),
                    "Driver and options; without a driver, the node's own."),
            Key.of(
                    "read_only",
                    Value.SWITCH,
                    (service, on) -> service.container().setReadOnly(on),
                    "The container's root file system."),
            Key.of(
                    "platform",
                    Value.of(RunKeys::platform),
                    (service, platform) -> service.placement().addPlatforms(platform),
                    "Only nodes of this kind, such as `linux/arm64`."),
            Key.of(
                    "isolation",
                    Value.of(RunKeys::isolation),
                    (service, isolation) -> service.container().setIsolation(isolation),
                    "Of containers on Windows."));

    private RunKeys() {}

    private static Key<ServiceDraft> command(
            String name, BiConsumer<ServiceDraft, List<String>> setter, String meaning) {
        Key.Effect<ServiceDraft> effect = (service, node, where) -> Command.WORDS
                .read(node, service.project().dialect(), where)
                .ifPresent(words -> setter.accept(service, words));
        return new Key<>(name, Command.WORDS, effect, meaning);
    }

    private static void environment(ServiceDraft service, Node node, Where where) {
        Map<String, String> values = Pairs.VARIABLES.read(node, where).orElse(Map.of());
        if (node instanceof Fields fields) {
            fields.fields().forEach((name, field) -> {
                if (field.value().tag() != Node.Tag.RESET && (values.containsKey(name) || !name.isEmpty())) {
                    service.variable(name, Optional.ofNullable(values.get(name)), where.of(field.value()));
                }
            });
        }
    }

    /** Files that are joined have directories of their own. */
    private static void labelFiles(ServiceDraft service, Node files, Where where) {
        List<Node> paths = files instanceof Items items ? items.items() : List.of(files);
        paths.forEach(path ->
                Value.TEXT.read(path, where.of(path)).ifPresent(file -> service.labelFile(file, where.of(path))));
    }

    private static Platform platform(String text) {
        var platform = PLATFORM.matcher(text);
        if (!platform.matches()) {
            throw new ValueException(text, "a platform", "use OS/ARCHITECTURE, such as linux/amd64");
        }
        return Platform.newBuilder()
                .setOs(platform.group(1))
                .setArchitecture(platform.group(2) == null ? "" : platform.group(2))
                .build();
    }

    private static Isolation isolation(String text) {
        return switch (text) {
            case "default" -> Isolation.ISOLATION_DEFAULT;
            case "process" -> Isolation.ISOLATION_PROCESS;
            case "hyperv" -> Isolation.ISOLATION_HYPERV;
            default -> throw new ValueException(text, "an isolation", "use default, process or hyperv");
        };
    }
}
