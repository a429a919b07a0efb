package org.skep.store;

import org.skep.api.swarm.Indexed;

/** The objects of one kind in a {@link View}. */
public interface Table<T> extends Lookup<T> {

    /** Finds objects by key. The objects of one key are in order of ID. */
    Indexed<T> by(TableIndex<T> index);

    /** Returns the sum of the weights of the objects that have a key, including objects that the view omits. */
    long weight(TableIndex<T> index);
}
