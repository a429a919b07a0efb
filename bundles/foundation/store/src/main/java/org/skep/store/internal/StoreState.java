package org.skep.store.internal;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.protocol.Meta;
import org.skep.protocol.Times;
import org.skep.protocol.Version;
import org.skep.protocol.store.ChangeAction;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.store.TransactionEntry;
import org.skep.protocol.store.TransactionHeader;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/**
 * The immutable state of the store at one log index.
 *
 * @param index the index of the last applied entry
 * @param base the index of the last entry that changed the state; lower than {@code index} if later entries were
 *     skipped
 * @param proposer the ID of the {@link TransactionPipeline} that proposed the entry at {@code base}
 * @param sequence that entry's sequence number within its pipeline
 */
public record StoreState(long index, long base, String proposer, long sequence, Tables tables) implements TablesView {

    private static final Parser<TransactionHeader> HEADER_PARSER =
            DiscardUnknownFieldsParser.wrap(TransactionHeader.parser());

    static final StoreState EMPTY = new StoreState(0, 0, "", 0, Tables.EMPTY);

    /** Builds a state at index 0 from objects that do not come from a log. */
    public static StoreState of(Iterable<ObjectChange> createChanges) {
        Tables tables = Tables.EMPTY;
        for (ObjectChange createChange : createChanges) {
            tables = tables.withDeserialized(createChange);
        }
        return new StoreState(0, 0, "", 0, tables);
    }

    /** Returns one create change per object. */
    public Stream<ObjectChange> createChanges() {
        return Arrays.stream(Kind.values()).flatMap(kind -> {
            KindDescriptor<?> descriptor = KindDescriptors.of(kind);
            return tables.of(kind).all().stream().map(object -> {
                ObjectChange.Builder change = ObjectChange.newBuilder().setAction(ChangeAction.CHANGE_ACTION_CREATE);
                descriptor.wrapInto(change, object);
                return change.build();
            });
        });
    }

    /** Returns when an object was last created or updated. */
    public Instant lastChange() {
        return Arrays.stream(Kind.values())
                .flatMap(kind -> tables.of(kind).all().stream().map(KindDescriptors.of(kind)::metaOf))
                .map(meta -> Times.instant(meta.getUpdatedAt()))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    /** Returns this state with changes that no log contains. */
    public StoreState with(Consumer<Transaction> changes) {
        PendingTransaction changed = new PendingTransaction(tables, index + 1, Times.timestamp(lastChange()));
        changes.accept(changed);
        return new StoreState(0, 0, "", 0, changed.tables());
    }

    /** Returns a transaction that is never committed, for dry runs. */
    public Transaction copy() {
        return new PendingTransaction(tables, index + 1, Times.timestamp(Instant.now()));
    }

    public static Message unwrap(ObjectChange change) {
        return KindDescriptors.of(change).unwrap().apply(change);
    }

    public Optional<Message> findEqual(Message message) {
        return KindDescriptors.find(message)
                .map(descriptor -> tables.find(descriptor.kind(), descriptor.idOf(message)))
                .filter(message::equals);
    }

    static TransactionHeader header(byte[] entry) throws InvalidProtocolBufferException {
        return HEADER_PARSER.parseFrom(entry);
    }

    /** Returns whether the entry's transaction ran on exactly this state. Other entries are skipped. */
    boolean accepts(TransactionHeader entry) {
        // A pipeline's first entry names the pipeline's base state. Each later entry must directly follow the
        // pipeline's previous entry.
        if (entry.getSequence() == 1) {
            return entry.getBase() == base && !entry.getProposer().equals(proposer);
        }
        return entry.getProposer().equals(proposer) && entry.getSequence() == sequence + 1;
    }

    /** Returns the state after an entry that was not accepted: only the index advances. */
    StoreState skip(long newIndex) {
        return new StoreState(newIndex, base, proposer, sequence, tables);
    }

    /** Applies an accepted entry and adds its changes to {@code changes}. */
    StoreState apply(long newIndex, TransactionEntry entry, List<Change> changes) {
        Tables next = tables;
        for (ObjectChange change : entry.getChangesList()) {
            KindDescriptor<?> descriptor = KindDescriptors.of(change);
            Message object = descriptor.unwrap().apply(change);
            String id = descriptor.idOf(object);
            Message before = next.find(descriptor.kind(), id);
            if (change.getAction() == ChangeAction.CHANGE_ACTION_DELETE) {
                next = next.without(descriptor.kind(), id);
                changes.add(new Change(descriptor.kind(), id, before, null));
            } else {
                boolean created = change.getAction() == ChangeAction.CHANGE_ACTION_CREATE;
                Message after = descriptor.stamp(
                        TaskInterner.intern(object),
                        stamp(descriptor.metaOf(object), created, newIndex, entry.getTime()));
                next = next.with(after);
                changes.add(new Change(descriptor.kind(), id, before, after));
            }
        }
        return new StoreState(newIndex, newIndex, entry.getProposer(), entry.getSequence(), next);
    }

    /** Returns the state after an accepted entry whose resulting tables are already known. */
    StoreState withTables(long newIndex, TransactionHeader entry, Tables next) {
        return new StoreState(newIndex, newIndex, entry.getProposer(), entry.getSequence(), next);
    }

    static Meta stamp(Meta meta, boolean created, long index, Timestamp time) {
        Meta.Builder stamped = meta.toBuilder()
                .setVersion(Version.newBuilder().setIndex(index))
                .setUpdatedAt(time);
        return created ? stamped.setCreatedAt(time).build() : stamped.build();
    }

    /** Returns the changes that turn this state into the other. */
    List<Change> changesTo(StoreState other) {
        List<Change> changes = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            KindDescriptor<?> descriptor = KindDescriptors.of(kind);
            for (Message before : tables.of(kind).all()) {
                String id = descriptor.idOf(before);
                Message after = other.tables.find(kind, id);
                if (!before.equals(after)) {
                    changes.add(new Change(kind, id, before, after));
                }
            }
            for (Message after : other.tables.of(kind).all()) {
                String id = descriptor.idOf(after);
                if (tables.find(kind, id) == null) {
                    changes.add(new Change(kind, id, null, after));
                }
            }
        }
        return changes;
    }
}
