package org.skep.docker.json;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.skep.protocol.ServiceSpec;

/**
 * A field of a service spec: the field's location in the protobuf message and the field's encoding in Docker API JSON.
 * The shell maps flags to these fields.
 *
 * @param part the enclosing message
 * @param form the codec for the value
 * @param given tests whether the field is set, in a spec that has the enclosing message
 * @param evenEmpty whether the field is written even when unset
 */
public record Field<T>(
        Part<?, ?> part,
        String name,
        Form<T> form,
        Function<ServiceSpec, T> get,
        BiConsumer<ServiceSpec.Builder, T> set,
        Predicate<ServiceSpec> given,
        boolean evenEmpty) {

    /** Returns a copy of this field that is written even if it is not set. */
    Field<T> always() {
        return new Field<>(part, name, form, get, set, given, true);
    }

    /** Returns the field's value, or empty if the spec leaves it to the default. */
    public Optional<T> of(ServiceSpec spec) {
        return valueIf(spec, given);
    }

    /** Returns the value to display, or empty if the field is omitted. */
    public Optional<T> shown(ServiceSpec spec) {
        return valueIf(spec, evenEmpty ? any -> true : given);
    }

    /** @param object the JSON object of the enclosing message, which the spec must have */
    void write(ServiceSpec spec, Tree object) {
        Object json = json(spec);
        if (json != null) {
            object.put(name, json);
        }
    }

    /** @param object the JSON object of the enclosing message */
    void read(JsonValue object, ServiceSpec.Builder spec) {
        JsonValue fieldValue = object.find(name);
        if (fieldValue != null) {
            set.accept(spec, form.read().apply(fieldValue));
        }
    }

    /** Copies the field with the same result as writing the field to JSON and parsing that JSON. */
    void copy(ServiceSpec from, ServiceSpec.Builder to) {
        Object json = json(from);
        if (json != null) {
            set.accept(to, form.read().apply(JsonValue.of(json)));
        }
    }

    /** Returns null if the field is omitted. */
    private Object json(ServiceSpec spec) {
        return evenEmpty || given.test(spec) ? form.write().apply(get.apply(spec)) : null;
    }

    private Optional<T> valueIf(ServiceSpec spec, Predicate<ServiceSpec> condition) {
        return part.present().test(spec) && condition.test(spec) ? Optional.of(get.apply(spec)) : Optional.empty();
    }
}
