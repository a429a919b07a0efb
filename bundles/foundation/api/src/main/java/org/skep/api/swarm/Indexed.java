package org.skep.api.swarm;

import java.util.Collection;
import java.util.Collections;
import java.util.function.Function;
import java.util.stream.Stream;

/** The objects of an {@link Index} in one state. The streams read each object only when the object is reached. */
public final class Indexed<T> {

    private final Collection<String> keys;
    private final Function<String, Stream<T>> objects;

    /** @param keys in ascending order */
    public Indexed(Collection<String> keys, Function<String, Stream<T>> objects) {
        this.keys = keys;
        this.objects = objects;
    }

    /** Returns the objects that have the key. */
    public Stream<T> get(String key) {
        return objects.apply(key);
    }

    /** Returns the objects in the order of their keys. An object appears once for each of its keys. */
    public Stream<T> stream() {
        return keys.stream().flatMap(objects);
    }

    /** Returns the keys in ascending order, without reading objects. Includes keys of objects that the view omits. */
    public Collection<String> keys() {
        return Collections.unmodifiableCollection(keys);
    }

    /** Filters or converts the objects. */
    public <R> Indexed<R> transform(Function<Stream<T>, Stream<R>> change) {
        return new Indexed<>(keys, objects.andThen(change));
    }
}
