package org.skep.api.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Finds objects by key, without reading the other objects. Skep builds an index when the index is first used, and from
 * then on computes only the keys of changed objects. Keep each index in a constant, because a new instance is built
 * again.
 */
public final class Index<T> {

    /** A list that can use indexes, such as the lists that a {@link ServiceExtension} receives. */
    @ProviderType
    public interface Source<T> {

        Indexed<T> by(Index<T> index);
    }

    private final Function<T, Stream<String>> keys;

    private Index(Function<T, Stream<String>> keys) {
        this.keys = keys;
    }

    /** @param keys returns any number of keys, which must depend only on the object */
    public static <T> Index<T> of(Function<T, Stream<String>> keys) {
        return new Index<>(keys);
    }

    /** Returns an index of the objects that pass a filter. These objects have the empty key. */
    public static <T> Index<T> matching(Predicate<T> filter) {
        return of(object -> filter.test(object) ? Stream.of("") : Stream.empty());
    }

    public Stream<String> keys(T object) {
        return keys.apply(object);
    }

    /** Applies the index to a list. Reads all elements, unless the list is a {@link Source}. */
    @SuppressWarnings("unchecked") // a list is a source of its own elements
    public Indexed<T> on(List<T> objects) {
        if (objects instanceof Source<?> source) {
            return ((Source<T>) source).by(this);
        }
        Map<String, List<T>> byKey = new TreeMap<>();
        objects.forEach(object -> keys(object)
                .distinct()
                .forEach(key ->
                        byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(object)));
        return new Indexed<>(byKey.keySet(), key -> byKey.getOrDefault(key, List.of()).stream());
    }
}
