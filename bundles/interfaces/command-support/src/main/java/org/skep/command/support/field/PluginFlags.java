package org.skep.command.support.field;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.swarm.ServiceOption;
import org.skep.command.support.value.ValueErrors;
import org.skep.control.schedule.CronSchedule;
import org.skep.protocol.Annotations;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;

/** The flags of one command instance for the service options of plug-ins. Each flag edits its option's label. */
public final class PluginFlags {

    private static final Logger LOG = LoggerFactory.getLogger(PluginFlags.class);

    /** The shell adds this flag after the command has declared its own flags. */
    private static final String HELP = "--help";

    /** Built-in flags that are newer than the plug-in API. An option of a plug-in replaces such a flag. */
    private static final Set<String> REPLACEABLE = Set.of("--timeout", "--wait", "--if-not-exists");

    private final List<ServiceOption> options;
    private final ServiceOperation operation;
    /** The options whose flags do not collide with other flags. */
    private final List<ServiceOption> declared = new ArrayList<>();

    public PluginFlags(List<ServiceOption> options, ServiceOperation operation) {
        this.options = List.copyOf(options);
        this.operation = operation;
    }

    /** Whether the flags were derived from exactly these options. */
    public boolean matches(List<ServiceOption> current) {
        return options.equals(current);
    }

    /** Adds the flags to a command that already has its built-in flags. */
    public void declare(CommandSpec command, FlagCandidates completions) {
        declared.clear();
        options.stream()
                .flatMap(option -> flags(option).stream())
                .map(ServiceFlag::name)
                .filter(REPLACEABLE::contains)
                .map(command.optionsMap()::get)
                .filter(Objects::nonNull)
                .forEach(command::remove);
        for (ServiceOption option : options) {
            List<ServiceFlag> flags = flags(option);
            if (flags.stream().anyMatch(flag -> isTaken(flag.name(), command))) {
                LOG.warn("The service option {} of a plug-in has no flag, because the flag is in use", option.name());
            } else {
                flags.forEach(flag -> command.addOption(flag.option().apply(completions)));
                declared.add(option);
            }
        }
    }

    private static boolean isTaken(String name, CommandSpec command) {
        return name.equals(HELP) || command.optionsMap().containsKey(name);
    }

    public boolean hasAnyFlag(ParsedFlags parsed) {
        return declared.stream().flatMap(option -> flags(option).stream()).anyMatch(flag -> parsed.has(flag.name()));
    }

    /** Whether {@code service create} was given an option that makes the service a job by default. */
    public boolean impliesJob(ParsedFlags parsed) {
        return declared.stream()
                .filter(ServiceOption::impliesJob)
                .flatMap(option -> parsed.<Object>value(option.flag()).stream())
                .anyMatch(value ->
                        !Boolean.FALSE.equals(value) && !value.toString().isBlank());
    }

    /** Finds an invalid schedule without the leader, which validates all options when it stores the service. */
    public void checkSchedule(ParsedFlags parsed) {
        String schedule = text(parsed, "--schedule");
        if (!schedule.isEmpty()) {
            CronSchedule.parse(schedule, text(parsed, "--schedule-timezone"));
        }
    }

    private static String text(ParsedFlags parsed, String flag) {
        return parsed.value(flag).orElse("") instanceof String value ? value.strip() : "";
    }

    /** Applies the built-in flags and then the plug-ins' flags, so that an option takes precedence over a label. */
    public void applyWithBuiltInFlags(ParsedFlags parsed, ServiceDraft draft) {
        boolean job = operation == ServiceOperation.CREATE && impliesJob(parsed);
        if (job && !parsed.has("--mode")) {
            PlacementFields.setMode(draft, PlacementFields.Mode.REPLICATED_JOB);
        }
        ServiceFields.apply(parsed, operation, draft);
        if (job && !draft.task().hasRestart()) {
            draft.restart().setCondition(RestartCondition.NONE);
        }
        for (ServiceOption option : declared) {
            flags(option).forEach(flag -> flag.apply().accept(parsed, draft));
        }
    }

    /** Warns about each value to remove that the service lacks, for example a route without its options. */
    public List<String> removalWarnings(ParsedFlags parsed, ServiceSpec before) {
        List<String> warnings = new ArrayList<>();
        for (ServiceOption option : declared) {
            String flag = option.flag() + "-rm";
            Set<String> present = values(before.getAnnotations(), option);
            if (option.type() == ServiceOption.Type.LIST && !present.containsAll(parsed.<String>values(flag))) {
                warnings.add(flag + " removes only values that match exactly; the service has "
                        + (present.isEmpty() ? "none" : String.join(" ", present)));
            }
        }
        return warnings;
    }

    private List<ServiceFlag> flags(ServiceOption option) {
        // picocli uses the description as a format string.
        String help = option.help().replace("%", "%%");
        String placeholder = option.valueName().isEmpty() ? "VALUE" : option.valueName();
        List<ServiceFlag> flags = switch (option.type()) {
            case VALUE -> List.of(valueFlag(option, help, placeholder));
            case SWITCH -> List.of(switchFlag(option, help));
            case LIST -> listFlags(option, help, placeholder);
        };
        return flags.stream()
                .filter(flag -> flag.operations().contains(operation))
                .toList();
    }

    private static ServiceFlag valueFlag(ServiceOption option, String help, String placeholder) {
        return ServiceFlag.single(
                option.flag(), help, FlagType.text(placeholder), (draft, value) -> setLabel(draft, option, value));
    }

    private static ServiceFlag switchFlag(ServiceOption option, String help) {
        return ServiceFlag.single(
                option.flag(), help, FlagType.BOOLEAN, (draft, on) -> setLabel(draft, option, on ? "true" : ""));
    }

    private static List<ServiceFlag> listFlags(ServiceOption option, String help, String placeholder) {
        FlagType<String> element = FlagType.of(placeholder, PluginFlags::parseElement);
        return ServiceFlag.<String, String>addAndRemove(
                option.flag(),
                help,
                element,
                (draft, added) -> editList(draft, option, values -> values.addAll(added)),
                element,
                (draft, removed) -> editList(draft, option, values -> removed.forEach(values::remove)));
    }

    private static String parseElement(String text) {
        if (!text.matches("\\S+")) {
            throw ValueErrors.invalid(text, "a single value", "remove the white space, or repeat the flag");
        }
        return text;
    }

    private static void editList(ServiceDraft draft, ServiceOption option, Consumer<Set<String>> edit) {
        Set<String> values = values(draft.spec().getAnnotations(), option);
        edit.accept(values);
        setLabel(draft, option, String.join(" ", values));
    }

    private static Set<String> values(Annotations service, ServiceOption option) {
        String label = service.getLabelsOrDefault(option.label(), "");
        Set<String> values = new LinkedHashSet<>(List.of(label.split("\\s+")));
        values.remove("");
        return values;
    }

    private static void setLabel(ServiceDraft draft, ServiceOption option, String value) {
        if (value.isBlank()) {
            draft.spec().getAnnotationsBuilder().removeLabels(option.label());
        } else {
            draft.spec().getAnnotationsBuilder().putLabels(option.label(), value);
        }
    }
}
