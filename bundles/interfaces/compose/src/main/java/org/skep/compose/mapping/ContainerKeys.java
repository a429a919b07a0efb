package org.skep.compose.mapping;

import com.google.protobuf.BoolValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.skep.compose.schema.CommandParser;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.protocol.ContainerSpec.Isolation;
import org.skep.protocol.Platform;
import org.skep.protocol.value.ValueException;

/** The service keys for the image, command, environment and other basic container settings. */
final class ContainerKeys {

    /** Docker Engine's value for no entrypoint. An empty list would select the image's entrypoint. */
    private static final List<String> NO_ENTRYPOINT = List.of("");

    private static final Pattern PLATFORM_PATTERN = Pattern.compile("([a-z]+)(?:/([a-z0-9_]+)(?:/v\\d+)?)?");

    static final List<SchemaKey<ComposeServiceDraft>> ALL = List.of(
            SchemaKey.of(
                    "image",
                    ScalarParser.STRING,
                    ComposeServiceDraft::image,
                    "Image to run. With `build` and no `image`, the image is named `PROJECT-SERVICE`."),
            SchemaKey.of(
                    "build",
                    BuildKeys.PARSER,
                    ComposeServiceDraft::build,
                    "How `compose build` and `stack deploy --build` build the image."),
            commandKey(
                    "command",
                    (service, words) -> service.container().addAllArgs(words),
                    "Arguments. A string is [split into words](compose.md#commands), but no shell runs it."),
            commandKey(
                    "entrypoint",
                    (service, words) -> service.container().addAllCommand(words.isEmpty() ? NO_ENTRYPOINT : words),
                    "Overrides the image's entrypoint. Use `[]` or an empty string for none."),
            SchemaKey.of(
                    "working_dir",
                    ScalarParser.STRING,
                    (service, path) -> service.container().setDir(path),
                    "Working directory in the container."),
            SchemaKey.of(
                    "user",
                    ScalarParser.STRING,
                    (service, user) -> service.container().setUser(user),
                    "`NAME` or `UID`, optionally with `:GROUP`."),
            SchemaKey.of(
                    "group_add",
                    StringListParser.INSTANCE,
                    (service, groups) -> service.container().addAllGroups(groups),
                    "Supplementary groups of the user."),
            SchemaKey.withPath(
                    "hostname",
                    ScalarParser.STRING,
                    ComposeServiceDraft::hostname,
                    "Container host name. May be a template such as `{{.Node.Hostname}}`."),
            SchemaKey.of(
                    "tty",
                    ScalarParser.BOOLEAN,
                    (service, enabled) -> service.container().setTty(enabled),
                    "Allocate a pseudo-TTY."),
            SchemaKey.of(
                    "stdin_open",
                    ScalarParser.BOOLEAN,
                    (service, enabled) -> service.container().setOpenStdin(enabled),
                    "Keep standard input open."),
            SchemaKey.of(
                    "init",
                    ScalarParser.BOOLEAN,
                    (service, enabled) -> service.container().setInit(BoolValue.of(enabled)),
                    "Run an init process that forwards signals and reaps child processes."),
            SchemaKey.of(
                    "stop_signal",
                    ScalarParser.STRING,
                    (service, signal) -> service.container().setStopSignal(signal),
                    "Signal that stops the container, such as `SIGQUIT`."),
            SchemaKey.of(
                    "stop_grace_period",
                    ScalarParser.DURATION,
                    (service, period) -> service.container().setStopGracePeriod(period),
                    "Time to wait before killing a stopping container. Default: 10s."),
            SchemaKey.of(
                    "healthcheck",
                    HealthCheckKeys.PARSER,
                    (service, check) -> service.container().setHealthcheck(check),
                    "Health check for the service's tasks."),
            SchemaKey.of(
                    "env_file",
                    EnvFileKeys.PARSER,
                    ComposeServiceDraft::envFiles,
                    "Files of environment variables, in `.env` syntax."),
            new SchemaKey<>(
                    "environment",
                    KeyValueParser.VARIABLES,
                    ContainerKeys::setEnvironment,
                    "Environment variables. A variable without a value is taken from your environment, or else is unset in the"
                            + " container. Overrides `env_file`."),
            new SchemaKey<>(
                    "label_file",
                    StringListParser.INSTANCE,
                    ContainerKeys::addLabelFiles,
                    "Files of container labels."),
            SchemaKey.of(
                    "labels",
                    KeyValueParser.LABELS,
                    (service, labels) -> service.container().putAllLabels(labels),
                    "Container labels. For service labels, use `deploy.labels`."),
            SchemaKey.of(
                    "logging",
                    LoggingKeys.PARSER,
                    (service, driver) -> service.task().setLogDriver(driver),
                    "Logging driver and options. Default: the node's logging driver."),
            SchemaKey.of(
                    "read_only",
                    ScalarParser.BOOLEAN,
                    (service, enabled) -> service.container().setReadOnly(enabled),
                    "Mount the container's root file system read-only."),
            SchemaKey.of(
                    "platform",
                    ScalarParser.of(ContainerKeys::parsePlatform),
                    (service, platform) -> service.placement().addPlatforms(platform),
                    "Run only on nodes of this platform, such as `linux/arm64`."),
            SchemaKey.of(
                    "isolation",
                    ScalarParser.of(ContainerKeys::parseIsolation),
                    (service, isolation) -> service.container().setIsolation(isolation),
                    "Isolation technology of Windows containers."));

    private ContainerKeys() {}

    private static SchemaKey<ComposeServiceDraft> commandKey(
            String name, BiConsumer<ComposeServiceDraft, List<String>> setter, String description) {
        SchemaKey.Handler<ComposeServiceDraft> handler = (service, node, where) -> CommandParser.INSTANCE
                .read(node, service.project().dialect(), where)
                .ifPresent(words -> setter.accept(service, words));
        return new SchemaKey<>(name, CommandParser.INSTANCE, handler, description);
    }

    private static void setEnvironment(ComposeServiceDraft service, YamlNode node, ValuePath where) {
        Map<String, String> values = KeyValueParser.VARIABLES.read(node, where).orElse(Map.of());
        // Iterate over the mapping, because the parsed values omit variables that are to be unset.
        if (node instanceof Mapping mapping) {
            mapping.fields().forEach((name, field) -> {
                if (field.value().tag() != YamlNode.Tag.RESET && (values.containsKey(name) || !name.isEmpty())) {
                    service.setVariable(name, Optional.ofNullable(values.get(name)), where.element(field.value()));
                }
            });
        }
    }

    /** Resolves each path separately, because a path is relative to the Compose file that lists the path. */
    private static void addLabelFiles(ComposeServiceDraft service, YamlNode files, ValuePath where) {
        List<YamlNode> paths = files instanceof Sequence items ? items.items() : List.of(files);
        paths.forEach(path -> ScalarParser.STRING
                .read(path, where.element(path))
                .ifPresent(file -> service.addLabelFile(file, where.element(path))));
    }

    private static Platform parsePlatform(String text) {
        var matcher = PLATFORM_PATTERN.matcher(text);
        if (!matcher.matches()) {
            throw new ValueException(text, "a platform", "use OS/ARCHITECTURE, such as linux/amd64");
        }
        return Platform.newBuilder()
                .setOs(matcher.group(1))
                .setArchitecture(matcher.group(2) == null ? "" : matcher.group(2))
                .build();
    }

    private static Isolation parseIsolation(String text) {
        return switch (text) {
            case "default" -> Isolation.ISOLATION_DEFAULT;
            case "process" -> Isolation.ISOLATION_PROCESS;
            case "hyperv" -> Isolation.ISOLATION_HYPERV;
            default -> throw new ValueException(text, "an isolation mode", "use default, process or hyperv");
        };
    }
}
