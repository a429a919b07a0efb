package org.skep.command.support.field;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.skep.api.command.Recorded;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A flag of {@code service create}, {@code service update} or both.
 *
 * @param names the flag's names, long name first
 * @param apply applies the parsed value to the service spec
 */
record ServiceFlag(
        List<String> names,
        Set<ServiceOperation> operations,
        Function<FlagCandidates, OptionSpec> option,
        BiConsumer<ParsedFlags, ServiceDraft> apply) {

    /** The types whose values are never secret. */
    private static final Set<String> RECORDED_TYPES = Set.of(
            "ACTION",
            "ADDRESS",
            "BYTES",
            "CAPABILITY",
            "CONDITION",
            "CONSTRAINT",
            "CRON",
            "DECIMAL",
            "DURATION",
            "IMAGE",
            "MODE",
            "N",
            "NAME",
            "NAMESPACE",
            "ORDER",
            "PERCENT",
            "POLICY",
            "PORT",
            "RATIO",
            "SIGNAL",
            "SOURCE[:TARGET[:RWM]]",
            "TARGET",
            "ZONE");

    private static final Set<ServiceOperation> ALL_OPERATIONS = EnumSet.allOf(ServiceOperation.class);

    /** Creates a flag that has one value, or a boolean flag. If it is repeated, the last value wins. */
    static <T> ServiceFlag single(
            String names, String description, FlagType<T> type, BiConsumer<ServiceDraft, T> edit) {
        List<String> nameList = List.of(names.split(" "));
        ITypeConverter<T> converter = type.parser()::apply;
        Function<OptionSpec.Builder, OptionSpec.Builder> setValueType =
                type.label().isEmpty()
                        // The shell adds support for --flag=false.
                        ? option -> option.type(Boolean.class).arity("0")
                        : option -> option.type(Object.class).arity("1").converters(converter);
        return new ServiceFlag(
                nameList,
                ALL_OPERATIONS,
                candidates -> setValueType
                        .apply(option(nameList, description, type, candidates))
                        .build(),
                (flags, draft) -> flags.<T>value(nameList.get(0)).ifPresent(value -> edit.accept(draft, value)));
    }

    /** Creates a repeatable flag. */
    static <T> ServiceFlag repeatable(
            String names, String description, FlagType<T> type, BiConsumer<ServiceDraft, List<T>> edit) {
        List<String> nameList = List.of(names.split(" "));
        // Wrap each value, because picocli would flatten a value that is itself a list.
        ITypeConverter<ParsedFlags.Element<T>> converter =
                text -> new ParsedFlags.Element<>(type.parser().apply(text));
        return new ServiceFlag(
                nameList,
                ALL_OPERATIONS,
                candidates -> option(nameList, description, type, candidates)
                        .type(List.class)
                        .auxiliaryTypes(Object.class)
                        .arity("1")
                        .converters(converter)
                        .build(),
                (flags, draft) -> {
                    List<T> values = flags.values(nameList.get(0));
                    if (!values.isEmpty()) {
                        edit.accept(draft, values);
                    }
                });
    }

    /**
     * For a flag such as {@code --env}, creates {@code --env} for {@code service create}, and {@code --env-add} and
     * {@code --env-rm} for {@code service update}. Removals are applied first, so that one command can replace an
     * element.
     */
    static <T, K> List<ServiceFlag> addAndRemove(
            String names,
            String description,
            FlagType<T> type,
            BiConsumer<ServiceDraft, List<T>> add,
            FlagType<K> keyType,
            BiConsumer<ServiceDraft, List<K>> remove) {
        String name = names.split(" ")[0];
        return List.of(
                repeatable(names, description, type, add).only(ServiceOperation.CREATE),
                repeatable(name + "-rm", "Remove: " + withoutExamples(description), keyType, remove)
                        .only(ServiceOperation.UPDATE),
                repeatable(name + "-add", "Add: " + description, type, add).only(ServiceOperation.UPDATE));
    }

    /** The examples show the value of the flag that adds an entry. The flag that removes an entry takes a key. */
    private static String withoutExamples(String description) {
        return description.split(", such as |: ", 2)[0];
    }

    private static OptionSpec.Builder option(
            List<String> names, String description, FlagType<?> type, FlagCandidates candidates) {
        return OptionSpec.builder(names.toArray(String[]::new))
                .paramLabel(type.label())
                .userObject(RECORDED_TYPES.contains(type.label()) ? Recorded.class : type)
                .completionCandidates(type.candidates().apply(candidates))
                .description(description);
    }

    String name() {
        return names.get(0);
    }

    ServiceFlag only(ServiceOperation operation) {
        return new ServiceFlag(names, EnumSet.of(operation), option, apply);
    }
}
