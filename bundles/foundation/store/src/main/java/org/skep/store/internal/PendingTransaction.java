package org.skep.store.internal;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Meta;
import org.skep.protocol.store.ChangeAction;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/**
 * A transaction that has not been proposed yet.
 *
 * <p>The version of each changed object is the index that the transaction's log entry is expected to get. If the
 * entry gets a different index, {@link TransactionPipeline} corrects the speculative state when the entry is
 * applied.
 */
final class PendingTransaction implements Transaction, TablesView {

    private record Key(Kind kind, String id) {}

    private final long version;
    private final Timestamp time;
    private final Map<Key, ObjectChange> changes = new LinkedHashMap<>();
    private Tables tables;

    PendingTransaction(Tables initialTables, long version, Timestamp time) {
        this.tables = initialTables;
        this.version = version;
        this.time = time;
    }

    @Override
    public void create(Message object) {
        KindDescriptor<?> descriptor = KindDescriptors.of(object);
        String id = descriptor.idOf(object);
        if (id.isEmpty()) {
            throw new IllegalArgumentException("an object without an ID: " + descriptor.kind());
        }
        if (tables.find(descriptor.kind(), id) != null) {
            throw SkepException.state(
                    ErrorCodes.NAME_CONFLICT, kindName(descriptor) + " " + id + " already exists", "");
        }
        // The predicted index has the order of the actual index, and every manager keeps the value.
        boolean hasOlderManagers = cluster()
                .filter(cluster -> cluster.getFeatureLevel() < FeatureLevel.RECORDED_FACTS)
                .isPresent();
        Meta meta = Meta.newBuilder()
                .setCreatedIndex(hasOlderManagers ? 0 : version)
                .build();
        put(
                descriptor,
                id,
                /* existedBeforeChange= */ false,
                descriptor.stamp(object, StoreState.stamp(meta, /* created= */ true, version, time)));
    }

    @Override
    public void update(Message object) {
        KindDescriptor<?> descriptor = KindDescriptors.of(object);
        String id = descriptor.idOf(object);
        Message stored = tables.find(descriptor.kind(), id);
        if (stored == null) {
            throw SkepException.user(ErrorCodes.NOT_FOUND, kindName(descriptor) + " " + id + " not found", "");
        }
        if (stored.equals(object)) {
            return;
        }
        Meta current = descriptor.metaOf(stored);
        if (current.getVersion().getIndex()
                != descriptor.metaOf(object).getVersion().getIndex()) {
            throw SkepException.state(
                    ErrorCodes.OUT_OF_SEQUENCE,
                    "update out of sequence: " + kindName(descriptor) + " " + id + " has changed meanwhile",
                    "inspect it again and repeat the update");
        }
        put(
                descriptor,
                id,
                /* existedBeforeChange= */ true,
                descriptor.stamp(object, StoreState.stamp(current, /* created= */ false, version, time)));
    }

    @Override
    public void delete(Kind kind, String id) {
        if (tables.find(kind, id) == null) {
            return;
        }
        tables = tables.without(kind, id);
        recordChange(kind, id, /* existedBeforeChange= */ true, null);
    }

    private <T extends Message> void put(
            KindDescriptor<T> descriptor, String id, boolean existedBeforeChange, Message stamped) {
        T object = descriptor.cast(stamped);
        String name = descriptor.name().apply(object);
        if (descriptor.uniqueName() && !name.isEmpty()) {
            tables.of(descriptor.kind())
                    .named(name)
                    .filter(other -> !descriptor.idOf(other).equals(id))
                    .ifPresent(other -> {
                        throw SkepException.state(
                                ErrorCodes.NAME_CONFLICT,
                                "name conflicts with an existing object: " + kindName(descriptor) + " " + name
                                        + " already exists",
                                "choose another name");
                    });
        }
        tables = tables.with(object);
        recordChange(descriptor.kind(), id, existedBeforeChange, object);
    }

    /**
     * Records only the object's final state, because a log entry changes each object once.
     *
     * @param existedBeforeChange whether the object existed just before this change
     * @param after the new object; null if the object is deleted
     */
    private void recordChange(Kind kind, String id, boolean existedBeforeChange, Message after) {
        Key key = new Key(kind, id);
        ObjectChange earlier = changes.remove(key);
        boolean existedBeforeTransaction =
                earlier == null ? existedBeforeChange : earlier.getAction() != ChangeAction.CHANGE_ACTION_CREATE;
        if (after == null && !existedBeforeTransaction) {
            return;
        }
        KindDescriptor<?> descriptor = KindDescriptors.of(kind);
        ObjectChange.Builder change = ObjectChange.newBuilder();
        if (after == null) {
            descriptor.wrapInto(
                    change.setAction(ChangeAction.CHANGE_ACTION_DELETE),
                    descriptor.withIdOnly().apply(id));
        } else {
            descriptor.wrapInto(
                    change.setAction(
                            existedBeforeTransaction
                                    ? ChangeAction.CHANGE_ACTION_UPDATE
                                    : ChangeAction.CHANGE_ACTION_CREATE),
                    after);
        }
        changes.put(key, change.build());
    }

    private static String kindName(KindDescriptor<?> descriptor) {
        return descriptor.kind().name().toLowerCase(Locale.ROOT);
    }

    List<ObjectChange> changes() {
        return new ArrayList<>(changes.values());
    }

    @Override
    public Tables tables() {
        return tables;
    }

    @Override
    public long index() {
        return version;
    }
}
