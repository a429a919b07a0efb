package org.skep.store;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The replicated store of cluster objects. The service is registered while this node is a manager. Writes succeed only
 * on the leader.
 *
 * <p>Transactions are serial: each runs on the state produced by all earlier ones. They are also pipelined: the next
 * one runs while earlier ones are being replicated.
 */
public interface Store {

    /** The committed state. Never blocks. */
    View view();

    /**
     * Runs and commits a transaction, and waits until the transaction is durable on a quorum and applied on this
     * manager.
     *
     * @param decision reads and changes the transaction. The function runs on one thread at a time and must not block.
     *     If the function throws, nothing is written and the caller receives the exception. If the function changes
     *     nothing, nothing is written.
     * @return the result of {@code decision}
     * @throws org.skep.api.SkepException {@code NO_LEADER} if nothing was written because this manager is not the
     *     leader; {@code OUTCOME_UNKNOWN} if leadership was lost and the transaction may have been committed;
     *     {@code LOG_UNWRITABLE} if the disk write failed, in which case no data is lost and reads still work
     */
    <T> T update(Function<Transaction, T> decision) throws InterruptedException;

    /**
     * Like {@link #update}, without waiting. The stage may complete on the apply thread, so dependent actions must not
     * block.
     */
    <T> CompletionStage<T> updateAsync(Function<Transaction, T> decision);

    /**
     * Reports changes as they are applied, in order and without gaps.
     *
     * @param kinds the kinds of objects to watch
     * @param listener called on the apply thread with the changes of one entry at a time; must not block. The first
     *     call has no changes and provides the initial view.
     */
    Watch watch(Set<Kind> kinds, Consumer<Changes> listener);

    /**
     * Returns a digest for comparing managers: replicas at the same index have the same digest. This reads all objects.
     */
    Fingerprint fingerprint();

    /**
     * @param index the index of the last applied log entry
     * @param digest the SHA-256 of the whole state, in hexadecimal
     */
    record Fingerprint(long index, String digest) {}

    /** An active watch. Closing it removes the listener. */
    interface Watch extends AutoCloseable {
        @Override
        void close();
    }
}
