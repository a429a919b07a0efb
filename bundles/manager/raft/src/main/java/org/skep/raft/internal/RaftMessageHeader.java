package org.skep.raft.internal;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jgroups.Global;
import org.jgroups.Header;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.util.Bits;

/**
 * The JGroups header for all Raft messages except AppendEntries and the AppendEntries response. The meaning of
 * {@code flag} and {@code number} depends on the message type; see {@link RaftMessageCodec}. The class is public
 * because JGroups creates instances by reflection.
 */
public final class RaftMessageHeader extends RaftHeader {

    static final short MAGIC = 7001;

    /** The message type. The ordinal is sent over the network, so add new types at the end. */
    enum Kind {
        PRE_VOTE,
        PRE_VOTE_RESPONSE,
        REQUEST_VOTE,
        REQUEST_VOTE_RESPONSE,
        TIMEOUT_NOW,
        READ_INDEX,
        READ_INDEX_RESPONSE,
        INSTALL_SNAPSHOT,
        INSTALL_SNAPSHOT_RESPONSE
    }

    private byte kind;
    private boolean flag;
    private long index;
    private long indexTerm;
    private long number;

    public RaftMessageHeader() {}

    RaftMessageHeader(Kind kind, long term) {
        super(term);
        this.kind = (byte) kind.ordinal();
    }

    RaftMessageHeader flag(boolean value) {
        flag = value;
        return this;
    }

    /** Sets the index and term of the log entry that the message refers to. */
    RaftMessageHeader entry(long newIndex, long newIndexTerm) {
        index = newIndex;
        indexTerm = newIndexTerm;
        return this;
    }

    RaftMessageHeader number(long value) {
        number = value;
        return this;
    }

    /** Returns empty if the type is from a newer version. */
    Optional<Kind> kind() {
        return kind >= 0 && kind < Kind.values().length ? Optional.of(Kind.values()[kind]) : Optional.empty();
    }

    boolean flag() {
        return flag;
    }

    long index() {
        return index;
    }

    long indexTerm() {
        return indexTerm;
    }

    long number() {
        return number;
    }

    @Override
    public short getMagicId() {
        return MAGIC;
    }

    @Override
    public Supplier<? extends Header> create() {
        return RaftMessageHeader::new;
    }

    @Override
    public int serializedSize() {
        return super.serializedSize()
                + 2 * Global.BYTE_SIZE
                + Bits.size(index)
                + Bits.size(indexTerm)
                + Bits.size(number);
    }

    @Override
    public void writeTo(DataOutput out) throws IOException {
        super.writeTo(out);
        out.writeByte(kind);
        out.writeBoolean(flag);
        Bits.writeLongCompressed(index, out);
        Bits.writeLongCompressed(indexTerm, out);
        Bits.writeLongCompressed(number, out);
    }

    @Override
    public void readFrom(DataInput in) throws IOException, ClassNotFoundException {
        super.readFrom(in);
        kind = in.readByte();
        flag = in.readBoolean();
        index = Bits.readLongCompressed(in);
        indexTerm = Bits.readLongCompressed(in);
        number = Bits.readLongCompressed(in);
    }

    @Override
    public String toString() {
        return "kind=" + kind + " term=" + currTerm() + " flag=" + flag + " entry=" + index + "/" + indexTerm
                + " number=" + number;
    }
}
