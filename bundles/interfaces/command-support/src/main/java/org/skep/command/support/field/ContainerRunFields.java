package org.skep.command.support.field;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.skep.command.support.field.ServiceSetting.PrettyLine;
import org.skep.command.support.value.EnvVar;
import org.skep.command.support.value.KeyValue;
import org.skep.docker.json.ContainerFields;
import org.skep.docker.json.Form;
import org.skep.docker.json.Part;
import org.skep.docker.json.SpecFields;
import org.skep.docker.json.TaskFields;
import org.skep.docker.json.Tree;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.ImageName;
import org.skep.protocol.RegistryLogins;
import org.skep.shell.model.EnvFile;

/** The service settings for the name, image, command, user, environment, labels and logging. */
final class ContainerRunFields {

    private static final FlagType<String> GROUP = FlagType.text("GROUP");

    static final List<ServiceSetting<?>> ALL = List.of(
            ServiceSetting.of(SpecFields.NAME, FlagType.NAME).flag(ServiceOperation.CREATE, "--name", "Service name"),
            ServiceSetting.of(
                            ContainerFields.IMAGE,
                            FlagType.of("IMAGE", ImageName::tagged)
                                    .withCandidates(FlagCandidates::images)
                                    .withChangeFormatter(ChangeFormatter.forImage()))
                    .flag(ServiceOperation.UPDATE, "--image", "Image")
                    .flag(ServiceFlag.single(
                            "--no-resolve-image",
                            "Do not query the registry to resolve the image digest and platforms",
                            FlagType.BOOLEAN,
                            ServiceDraft::setSkipImageResolution)),
            ServiceSetting.of(ContainerFields.COMMAND, FlagType.COMMAND)
                    .flag("--entrypoint", "Overwrite the image's entrypoint"),
            ServiceSetting.of(ContainerFields.ARGS, FlagType.COMMAND)
                    .flag(ServiceOperation.UPDATE, "--args", "Service command arguments"),
            ServiceSetting.of(ContainerFields.DIR, FlagType.TEXT)
                    .flag("--workdir -w", "Working directory inside the container"),
            ServiceSetting.of(ContainerFields.USER, FlagType.text("USER"))
                    .flag("--user -u", "User name or UID, optionally followed by :GROUP or :GID"),
            ServiceSetting.of(ContainerFields.HOSTNAME, FlagType.NAME).flag("--hostname", "Container hostname"),
            ServiceSetting.of(ContainerFields.GROUPS, GROUP.list())
                    .flags(
                            "--group",
                            "Supplementary user groups",
                            GROUP,
                            CollectionEdits::with,
                            GROUP,
                            CollectionEdits::without),
            ServiceSetting.of(ContainerFields.TTY, FlagType.BOOLEAN).flag("--tty -t", "Allocate a pseudo-terminal"),
            ServiceSetting.of(ContainerFields.INIT, FlagType.OPTIONAL_BOOLEAN)
                    .flag("--init", "Run an init process that forwards signals and reaps processes"),
            ServiceSetting.of(ContainerFields.STOP_SIGNAL, FlagType.text("SIGNAL"))
                    .flag("--stop-signal", "Signal to stop the container"),
            ServiceSetting.of(ContainerFields.STOP_GRACE_PERIOD, FlagType.DURATION)
                    .flag("--stop-grace-period", "Time to wait before force killing a container (default 10s)"),
            ServiceSetting.of(ContainerFields.ENV, FlagType.TEXT.list(EnvVar::nameOf))
                    .flags(ServiceFlag.addAndRemove(
                            "--env -e",
                            "Environment variables",
                            FlagType.of("KEY=VALUE", EnvVar::parse),
                            ContainerRunFields::addVariables,
                            FlagType.KEY,
                            (draft, names) -> setEnvironment(
                                    draft.container(),
                                    CollectionEdits.without(draft.container().getEnvList(), EnvVar::nameOf, names))))
                    .flag(ServiceFlag.repeatable(
                                    "--env-file",
                                    "Read in a file of environment variables",
                                    FlagType.text("FILE"),
                                    ContainerRunFields::addEnvFiles)
                            .only(ServiceOperation.CREATE)),
            ServiceSetting.of(SpecFields.LABELS, FlagType.LABELS)
                    .lines(
                            "Labels",
                            (layout, labels) -> Tree.sorted(labels)
                                    .forEach((key, value) -> layout.line(key + (value.isEmpty() ? "" : "=" + value))))
                    .flags(
                            "--label -l",
                            "Service labels",
                            FlagType.LABEL,
                            CollectionEdits::with,
                            FlagType.KEY,
                            CollectionEdits::without),
            ServiceSetting.of(ContainerFields.LABELS, FlagType.LABELS)
                    .hiddenFromPretty()
                    .flags(
                            "--container-label",
                            "Container labels",
                            FlagType.LABEL,
                            CollectionEdits::with,
                            FlagType.KEY,
                            CollectionEdits::without),
            ServiceSetting.of(TaskFields.LOG_DRIVER, FlagType.NAME)
                    .flag(ServiceFlag.single(
                            "--log-driver",
                            "Logging driver; empty for the node's default",
                            FlagType.NAME,
                            ContainerRunFields::setLogDriver)),
            ServiceSetting.of(TaskFields.LOG_OPTIONS, FlagType.map(Map.Entry::getKey))
                    .line(new PrettyLine<>(
                            "Log Driver",
                            "",
                            (layout, options) -> layout.group(
                                    "LogOpts", group -> Tree.sorted(options).forEach(group::field))))
                    .flag(ServiceFlag.repeatable(
                            "--log-opt",
                            "Logging driver options",
                            FlagType.LABEL,
                            (draft, options) ->
                                    draft.task().getLogDriverBuilder().putAllOptions(KeyValue.toMap(options)))));

    /** Settings that affect how tasks are deployed, but not what they run. */
    static final List<ServiceSetting<?>> ROLLOUT = List.of(
            ServiceSetting.of(
                            Part.CONTAINER.field(
                                    "",
                                    Form.TEXT,
                                    container -> container.getPullOptions().getRegistry(),
                                    (container, registry) ->
                                            container.getPullOptionsBuilder().setRegistry(registry)),
                            FlagType.TEXT)
                    .flag(ServiceFlag.single(
                            "--with-registry-auth",
                            "Use the swarm's registry login to pull the image on nodes",
                            FlagType.BOOLEAN,
                            (draft, enabled) -> {
                                if (enabled) {
                                    draft.container()
                                            .getPullOptionsBuilder()
                                            .setRegistry(RegistryLogins.registryOf(
                                                    draft.container().getImage()));
                                }
                            })),
            ServiceSetting.of(TaskFields.FORCE_UPDATE, FlagType.of("N", Long::valueOf))
                    .flag(ServiceFlag.single(
                                    "--force",
                                    "Replace the tasks even if nothing changed",
                                    FlagType.BOOLEAN,
                                    (draft, enabled) -> {
                                        if (enabled) {
                                            draft.task()
                                                    .setForceUpdate(draft.task().getForceUpdate() + 1);
                                        }
                                    })
                            .only(ServiceOperation.UPDATE)));

    private ContainerRunFields() {}

    /**
     * Rejects logging options if the service would have no logging driver.
     *
     * @param hasDriver whether the service has a logging driver before the flags are applied
     */
    static void check(ParsedFlags flags, boolean hasDriver) {
        boolean hasDriverAfterChange =
                flags.<String>value("--log-driver").map(name -> !name.isEmpty()).orElse(hasDriver);
        if (flags.has("--log-opt") && !hasDriverAfterChange) {
            throw flags.usageError("--log-opt needs --log-driver");
        }
    }

    private static void setLogDriver(ServiceDraft draft, String name) {
        if (name.isEmpty()) {
            draft.task().clearLogDriver();
        } else {
            draft.task().setLogDriver(Driver.newBuilder().setName(name));
        }
    }

    private static void setEnvironment(ContainerSpec.Builder container, List<String> entries) {
        container.clearEnv().addAllEnv(entries);
    }

    private static void addVariables(ServiceDraft draft, List<EnvVar> variables) {
        List<String> entries = variables.stream()
                .map(variable -> variable.resolve(draft.context()::environment))
                .toList();
        setEnvironment(draft.container(), EnvVar.merge(draft.container().getEnvList(), entries));
    }

    /** Variables from {@code --env} take precedence over those from files. */
    private static void addEnvFiles(ServiceDraft draft, List<String> files) {
        List<String> entries = new ArrayList<>();
        for (String file : files) {
            byte[] content = draft.context().read(file, EnvFile.MAX_SIZE);
            entries.addAll(EnvFile.parse(file, content, draft.context()::environment));
        }
        setEnvironment(
                draft.container(),
                EnvVar.merge(EnvVar.merge(List.of(), entries), draft.container().getEnvList()));
    }
}
