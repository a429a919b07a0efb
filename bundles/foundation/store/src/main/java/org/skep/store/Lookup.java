package org.skep.store;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds objects by ID and by name. Immutable. */
public interface Lookup<T> {

    Optional<T> get(String id);

    /**
     * Finds an object by name, ignoring case as swarm mode does. Nodes are found by host name, and the first match is
     * returned.
     */
    Optional<T> named(String name);

    /** Objects whose ID starts with the prefix, in order of ID. */
    List<T> withIdPrefix(String prefix);

    Collection<T> all();

    int size();
}
