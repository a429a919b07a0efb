package org.skep.raft.net;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.Supplier;
import org.jgroups.Global;
import org.jgroups.Header;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Bits;
import org.jgroups.util.Util;

/** The JGroups header of a heartbeat. Public, because JGroups creates it by reflection. */
public final class HeartbeatHeader extends Header {

    static final short MAGIC = 7000;

    private IpAddress sender;
    private IpAddress dialedAddress;
    private boolean reply;
    private String generation = "";
    private long term;
    private boolean isLeader;

    public HeartbeatHeader() {}

    private HeartbeatHeader(IpAddress sender, IpAddress dialedAddress, boolean reply, HeartbeatState state) {
        this.sender = sender;
        this.dialedAddress = dialedAddress;
        this.reply = reply;
        this.generation = state.generation();
        this.term = state.term();
        this.isLeader = state.isLeader();
    }

    /** @param sender the sender's advertised address */
    static HeartbeatHeader of(IpAddress sender, HeartbeatState state) {
        return new HeartbeatHeader(sender, null, false, state);
    }

    /** Creates the first heartbeat to an address whose node ID is not known yet. */
    static HeartbeatHeader hello(IpAddress sender, IpAddress dialedAddress, HeartbeatState state) {
        return new HeartbeatHeader(sender, dialedAddress, false, state);
    }

    /** @param dialedAddress the address at which the other side reached this manager */
    static HeartbeatHeader reply(IpAddress sender, IpAddress dialedAddress, HeartbeatState state) {
        return new HeartbeatHeader(sender, dialedAddress, true, state);
    }

    IpAddress sender() {
        return sender;
    }

    /** Returns the dialed address, or null unless this is a hello or a reply to one. */
    IpAddress dialedAddress() {
        return dialedAddress;
    }

    boolean isReply() {
        return reply;
    }

    HeartbeatState state() {
        return new HeartbeatState(generation, term, isLeader);
    }

    @Override
    public short getMagicId() {
        return MAGIC;
    }

    @Override
    public Supplier<? extends Header> create() {
        return HeartbeatHeader::new;
    }

    @Override
    public int serializedSize() {
        return Util.size(sender)
                + Util.size(dialedAddress)
                + 2 * Global.BYTE_SIZE
                + Util.size(generation)
                + Bits.size(term);
    }

    @Override
    public void writeTo(DataOutput out) throws IOException {
        Util.writeAddress(sender, out);
        Util.writeAddress(dialedAddress, out);
        out.writeBoolean(reply);
        Bits.writeString(generation, out);
        Bits.writeLongCompressed(term, out);
        out.writeBoolean(isLeader);
    }

    @Override
    public void readFrom(DataInput in) throws IOException, ClassNotFoundException {
        sender = (IpAddress) Util.readAddress(in);
        dialedAddress = (IpAddress) Util.readAddress(in);
        reply = in.readBoolean();
        generation = Bits.readString(in);
        term = Bits.readLongCompressed(in);
        isLeader = in.readBoolean();
    }
}
