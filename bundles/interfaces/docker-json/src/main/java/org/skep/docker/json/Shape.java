package org.skep.docker.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.skep.protocol.Annotations;

/**
 * A message codec: converts a protobuf message to and from an object in Docker API JSON. Each field is declared once
 * for both directions.
 */
public final class Shape<M, B> {

    private final Supplier<B> newBuilder;
    private final Function<B, M> build;
    private final List<Entry<M, B>> entries;

    private record Entry<M, B>(BiConsumer<M, Tree> write, BiConsumer<JsonValue, B> read) {}

    private Shape(Supplier<B> newBuilder, Function<B, M> build, List<Entry<M, B>> entries) {
        this.newBuilder = newBuilder;
        this.build = build;
        this.entries = entries;
    }

    static <M, B> Shape<M, B> of(Supplier<B> newBuilder, Function<B, M> build) {
        return new Shape<>(newBuilder, build, List.of());
    }

    /** Adds a field that is always written. */
    <T> Shape<M, B> put(String name, Form<T> form, Function<M, T> get, BiConsumer<B, T> set) {
        return with((message, tree) -> tree.put(name, form.write().apply(get.apply(message))), reader(name, form, set));
    }

    /** Adds a field that is omitted if it is empty. */
    <T> Shape<M, B> putIfNotEmpty(String name, Form<T> form, Function<M, T> get, BiConsumer<B, T> set) {
        return with(
                (message, tree) -> tree.some(name, form.write().apply(get.apply(message))), reader(name, form, set));
    }

    /** Adds a field that is written only if the message has it. */
    <T> Shape<M, B> putIfPresent(
            String name, Form<T> form, Predicate<M> present, Function<M, T> get, BiConsumer<B, T> set) {
        return with(
                (message, tree) -> tree.has(present.test(message), name, get.apply(message), form.write()),
                reader(name, form, set));
    }

    /** Adds a field that is read from requests and never written to responses. */
    <T> Shape<M, B> requestOnly(String name, Form<T> form, BiConsumer<B, T> set) {
        return with((message, tree) -> {}, reader(name, form, set));
    }

    /** Adds the Name and Labels fields. */
    Shape<M, B> withAnnotations(Function<M, Annotations> get, Function<B, Annotations.Builder> getBuilder) {
        return put(
                        "Name",
                        Form.TEXT,
                        message -> get.apply(message).getName(),
                        (message, name) -> getBuilder.apply(message).setName(name))
                .put(
                        "Labels",
                        Form.LABELS,
                        message -> get.apply(message).getLabelsMap(),
                        (message, labels) -> getBuilder.apply(message).putAllLabels(labels));
    }

    /** Rejects a field that Docker supports and Skep does not. */
    Shape<M, B> unsupported(String name) {
        return with((message, tree) -> {}, (json, message) -> json.refuse(name));
    }

    Map<String, Object> write(M message) {
        Tree tree = new Tree();
        entries.forEach(entry -> entry.write().accept(message, tree));
        return tree.build();
    }

    M read(JsonValue json) {
        B message = newBuilder.get();
        entries.forEach(entry -> entry.read().accept(json, message));
        return build.apply(message);
    }

    /** Returns this message codec as a value codec, for use in a nested field. */
    Form<M> form() {
        return new Form<>(this::write, this::read);
    }

    private static <B, T> BiConsumer<JsonValue, B> reader(String name, Form<T> form, BiConsumer<B, T> set) {
        return (json, message) -> json.get(name).map(form.read()).ifPresent(value -> set.accept(message, value));
    }

    private Shape<M, B> with(BiConsumer<M, Tree> write, BiConsumer<JsonValue, B> read) {
        List<Entry<M, B>> extended = new ArrayList<>(entries);
        extended.add(new Entry<>(write, read));
        return new Shape<>(newBuilder, build, extended);
    }
}
