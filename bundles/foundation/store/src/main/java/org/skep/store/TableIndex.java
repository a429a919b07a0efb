package org.skep.store;

import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Defines an index of a {@link Table}. The store builds an index when the index is first used, and from then on
 * computes only the keys of changed objects, on the thread of the reader. Keep each definition in a constant.
 *
 * @param identity together with the prefix, identifies the index. The store keeps the index while this object is in use.
 * @param idPrefix limits the index to the objects whose ID starts with this text
 * @param keys must depend only on the object, like the weight
 */
public record TableIndex<T>(
        Object identity, String idPrefix, Function<T, Stream<String>> keys, ToLongFunction<T> weight) {

    public TableIndex(Object identity, String idPrefix, Function<T, Stream<String>> keys) {
        this(identity, idPrefix, keys, object -> 1);
    }

    public static <T> TableIndex<T> of(Function<T, Stream<String>> keys) {
        return new TableIndex<>(keys, "", keys);
    }

    /** Returns an index of the objects that pass a filter. These objects have the empty key. */
    public static <T> TableIndex<T> matching(Predicate<T> filter) {
        return of(object -> filter.test(object) ? Stream.of("") : Stream.empty());
    }
}
