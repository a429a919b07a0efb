package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.skep.protocol.Meta;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.Kind;

/**
 * The accessors that the store uses for one kind of object.
 *
 * @param name returns an empty string for objects that are not indexed by name
 * @param uniqueName whether names must be unique, ignoring case
 * @param withIdOnly creates an object with only its ID set
 * @param unwrap gets the object from a change
 * @param wrap sets the object in a change
 */
record KindDescriptor<T extends Message>(
        Kind kind,
        Class<T> type,
        Function<T, String> id,
        Function<T, Meta> meta,
        BiFunction<T, Meta, T> withMeta,
        Function<T, String> name,
        boolean uniqueName,
        Function<String, T> withIdOnly,
        Function<ObjectChange, T> unwrap,
        BiConsumer<ObjectChange.Builder, T> wrap) {

    T cast(Message object) {
        return type.cast(object);
    }

    String idOf(Message object) {
        return id.apply(cast(object));
    }

    Meta metaOf(Message object) {
        return meta.apply(cast(object));
    }

    T stamp(Message object, Meta meta) {
        return withMeta.apply(cast(object), meta);
    }

    void wrapInto(ObjectChange.Builder change, Message object) {
        wrap.accept(change, cast(object));
    }
}
