package org.skep.command.support.field;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.command.support.KeyValueLayout;
import org.skep.docker.json.Field;
import org.skep.protocol.ServiceSpec;

/**
 * A field of the service spec, with the field's flags and {@code --pretty} output.
 *
 * @param initializer prepares a draft before the field is set
 */
record ServiceSetting<T>(
        Field<T> field,
        FlagType<T> type,
        PrettyLine<T> line,
        List<ServiceFlag> flags,
        Consumer<ServiceDraft> initializer) {

    /** The {@code --pretty} heading for each part of the spec. Settings in other parts define their own layout. */
    private static final Map<String, String> HEADINGS = Map.ofEntries(
            Map.entry("TaskTemplate.ContainerSpec", "ContainerSpec"),
            Map.entry("TaskTemplate.ContainerSpec.DNSConfig", "ContainerSpec"),
            Map.entry("TaskTemplate.ContainerSpec.Healthcheck", "Healthcheck"),
            Map.entry("TaskTemplate.ContainerSpec.Host", "Host access"),
            Map.entry("TaskTemplate.Resources", "Resources"),
            Map.entry("TaskTemplate.Resources.Limits", "Limits"),
            Map.entry("TaskTemplate.Resources.Reservations", "Reservations"),
            Map.entry("TaskTemplate.RestartPolicy", "RestartPolicy"),
            Map.entry("TaskTemplate.Placement", "Placement"),
            Map.entry("TaskTemplate.LogDriver", "Log Driver"),
            Map.entry("UpdateConfig", "UpdateConfig"),
            Map.entry("RollbackConfig", "RollbackConfig"),
            Map.entry("EndpointSpec", "Endpoint"));

    /** The {@code --pretty} output of a field, and the heading that it appears under. */
    record PrettyLine<T>(String heading, String label, BiConsumer<KeyValueLayout, T> print) {

        static <T> PrettyLine<T> of(String heading, String label, Function<T, String> text) {
            return new PrettyLine<>(heading, label, (layout, value) -> layout.optionalField(label, text.apply(value)));
        }
    }

    static <T> ServiceSetting<T> of(Field<T> field, FlagType<T> type) {
        String heading = field.name().isEmpty() ? "" : heading(field);
        return new ServiceSetting<>(
                field, type, PrettyLine.of(heading, field.name(), type.text()), List.of(), draft -> {});
    }

    private static String heading(Field<?> field) {
        return HEADINGS.getOrDefault(field.part().path(), "");
    }

    /** Sets an initializer that fills in defaults, for parts of the spec that flags may set only partly. */
    ServiceSetting<T> withInitializer(Consumer<ServiceDraft> initializer) {
        return new ServiceSetting<>(field, type, line, flags, initializer);
    }

    /** Sets the {@code --pretty} label, if it differs from the field's JSON name. */
    ServiceSetting<T> label(String label) {
        return label(label, type.text());
    }

    ServiceSetting<T> label(String label, Function<T, String> text) {
        return line(PrettyLine.of(heading(field), label, text));
    }

    /** Sets custom {@code --pretty} output. */
    ServiceSetting<T> lines(String heading, BiConsumer<KeyValueLayout, T> print) {
        return line(new PrettyLine<>(heading, "", print));
    }

    ServiceSetting<T> line(PrettyLine<T> line) {
        return new ServiceSetting<>(field, type, line, flags, initializer);
    }

    /** Omits the field from {@code --pretty} output. */
    ServiceSetting<T> hiddenFromPretty() {
        return lines("", (layout, value) -> {});
    }

    ServiceSetting<T> flags(List<ServiceFlag> additional) {
        List<ServiceFlag> all =
                Stream.concat(flags.stream(), additional.stream()).toList();
        return new ServiceSetting<>(field, type, line, all, initializer);
    }

    ServiceSetting<T> flag(ServiceFlag flag) {
        return flags(List.of(flag));
    }

    ServiceSetting<T> flag(String names, String description) {
        return flag(ServiceFlag.single(names, description, type, this::write));
    }

    ServiceSetting<T> flag(ServiceOperation only, String names, String description) {
        return flag(ServiceFlag.single(names, description, type, this::write).only(only));
    }

    /** Adds the flags of a collection, such as {@code --env}, {@code --env-add} and {@code --env-rm}. */
    <E, K> ServiceSetting<T> flags(
            String names,
            String description,
            FlagType<E> type,
            BiFunction<T, List<E>, T> add,
            FlagType<K> keyType,
            BiFunction<T, List<K>, T> remove) {
        return flags(ServiceFlag.addAndRemove(
                names,
                description,
                type,
                (draft, added) -> write(draft, add.apply(currentValue(draft), added)),
                keyType,
                (draft, removed) -> write(draft, remove.apply(currentValue(draft), removed))));
    }

    private void write(ServiceDraft draft, T value) {
        initializer.accept(draft);
        field.set().accept(draft.spec(), value);
    }

    private T currentValue(ServiceDraft draft) {
        return field.get().apply(draft.spec().build());
    }

    void print(ServiceSpec spec, KeyValueLayout layout) {
        field.shown(spec).ifPresent(value -> line.print().accept(layout, value));
    }

    /**
     * Describes changes in terms of {@code service update} flags. Returns nothing for a field that cannot be updated.
     */
    Stream<String> describeChanges(ServiceSpec before, ServiceSpec after) {
        return historyFlagName().stream()
                .flatMap(flag -> type.changes().between(flag, field.of(before), field.of(after)).stream());
    }

    /** Returns the flag name that {@code service history} shows, without dashes. */
    private Optional<String> historyFlagName() {
        return flags.stream().anyMatch(flag -> flag.operations().contains(ServiceOperation.UPDATE))
                ? Optional.of(flags.get(0).name().substring(2))
                : Optional.empty();
    }
}
