package org.skep.store.internal;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.protocol.Cluster;
import org.skep.protocol.Config;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.Capacity;
import org.skep.store.Kind;
import org.skep.store.Position;
import org.skep.store.Table;
import org.skep.store.TaskTable;

/** An immutable set of tables, one per kind of object. */
final class Tables {

    static final Tables EMPTY = new Tables(emptyTables(), StateSize.EMPTY);

    private final ObjectTable<?>[] byKind;
    private final StateSize stateSize;

    private Tables(ObjectTable<?>[] byKind, StateSize stateSize) {
        this.byKind = byKind;
        this.stateSize = stateSize;
    }

    private static ObjectTable<?>[] emptyTables() {
        Kind[] kinds = Kind.values();
        ObjectTable<?>[] tables = new ObjectTable<?>[kinds.length];
        for (Kind kind : kinds) {
            tables[kind.ordinal()] = emptyTable(KindDescriptors.of(kind));
        }
        return tables;
    }

    @SuppressWarnings("unchecked") // the descriptor for Kind.TASK has the type Task
    private static <T extends Message> ObjectTable<?> emptyTable(KindDescriptor<T> descriptor) {
        return descriptor.kind() == Kind.TASK
                ? new IndexedTaskTable((KindDescriptor<Task>) descriptor)
                : new ObjectTable<>(descriptor);
    }

    /** Adds an object that was read from a snapshot, file or backup. */
    Tables withDeserialized(ObjectChange creation) {
        return with(TaskInterner.intern(KindDescriptors.of(creation).unwrap().apply(creation)));
    }

    Tables with(Message object) {
        return withObjectIn(of(KindDescriptors.of(object).kind()), object);
    }

    private <T extends Message> Tables withObjectIn(ObjectTable<T> table, Message object) {
        Message before = table.find(table.descriptor().idOf(object));
        return withTable(table.with(table.descriptor().cast(object)), stateSize.replace(before, object));
    }

    Tables without(Kind kind, String id) {
        ObjectTable<?> table = of(kind);
        Message before = table.find(id);
        return before == null ? this : withTable(table.without(id), stateSize.replace(before, null));
    }

    private Tables withTable(ObjectTable<?> table, StateSize newSize) {
        ObjectTable<?>[] copy = byKind.clone();
        copy[table.descriptor().kind().ordinal()] = table;
        return new Tables(copy, newSize);
    }

    Position position() {
        return new LastEdits(Arrays.stream(byKind).map(ObjectTable::lastEdit).toList());
    }

    private record LastEdits(List<Edit> byKind) implements Position {

        @Override
        public Optional<Set<Changed>> changesSince(Position earlier, Kind kind) {
            return byKind.get(kind.ordinal()).differences(((LastEdits) earlier).byKind.get(kind.ordinal()));
        }

        @Override
        public boolean changedRecently(String id) {
            return byKind.stream().anyMatch(last -> last.changedRecently(id));
        }
    }

    Capacity capacity() {
        return stateSize.capacity(this);
    }

    ObjectTable<?> of(Kind kind) {
        return byKind[kind.ordinal()];
    }

    /** The object, or null. */
    Message find(Kind kind, String id) {
        return of(kind).find(id);
    }

    int size() {
        int size = 0;
        for (ObjectTable<?> table : byKind) {
            size += table.size();
        }
        return size;
    }

    Optional<Cluster> cluster() {
        Iterator<Cluster> all = this.<Cluster>typed(Kind.CLUSTER).all().iterator();
        return all.hasNext() ? Optional.of(all.next()) : Optional.empty();
    }

    Table<Node> nodes() {
        return typed(Kind.NODE);
    }

    Table<Service> services() {
        return typed(Kind.SERVICE);
    }

    TaskTable tasks() {
        return (TaskTable) of(Kind.TASK);
    }

    Table<Network> networks() {
        return typed(Kind.NETWORK);
    }

    Table<Volume> volumes() {
        return typed(Kind.VOLUME);
    }

    Table<Secret> secrets() {
        return typed(Kind.SECRET);
    }

    Table<Config> configs() {
        return typed(Kind.CONFIG);
    }

    Table<Revision> revisions() {
        return typed(Kind.REVISION);
    }

    Table<PluginResource> pluginResources() {
        return typed(Kind.PLUGIN_RESOURCE);
    }

    @SuppressWarnings("unchecked") // emptyTables stores each table at the ordinal of its kind
    private <T extends Message> Table<T> typed(Kind kind) {
        return (Table<T>) of(kind);
    }
}
