package org.skep.store.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.store.SnapshotHeader;

/** Reads and writes snapshots: a header, followed by one create change per object. */
final class Snapshots {

    private Snapshots() {}

    static void write(StoreState state, OutputStream out) throws IOException {
        header(state).writeDelimitedTo(out);
        for (ObjectChange creation : (Iterable<ObjectChange>) state.createChanges()::iterator) {
            creation.writeDelimitedTo(out);
        }
    }

    /** Returns the state's metadata, without its objects. */
    static SnapshotHeader header(StoreState state) {
        return SnapshotHeader.newBuilder()
                .setIndex(state.index())
                .setBase(state.base())
                .setProposer(state.proposer())
                .setSequence(state.sequence())
                .setObjects(state.tables().size())
                .build();
    }

    /** Reads a snapshot. An empty stream is the empty state. */
    static StoreState read(InputStream in) throws IOException {
        SnapshotHeader header = SnapshotHeader.parseDelimitedFrom(in);
        if (header == null) {
            return StoreState.EMPTY;
        }
        Tables tables = Tables.EMPTY;
        for (long i = 0; i < header.getObjects(); i++) {
            ObjectChange change = ObjectChange.parseDelimitedFrom(in);
            if (change == null) {
                throw new IOException("the snapshot ends after " + i + " of " + header.getObjects() + " objects");
            }
            tables = tables.withDeserialized(change);
        }
        return new StoreState(header.getIndex(), header.getBase(), header.getProposer(), header.getSequence(), tables);
    }
}
