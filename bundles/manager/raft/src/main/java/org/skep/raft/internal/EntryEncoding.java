package org.skep.raft.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jgroups.Address;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.core.RaftEntry;
import org.skep.raft.net.HeartbeatProtocol;

/** Encodes entries and votes for disk and network, in the format of jgroups-raft. */
final class EntryEncoding {

    /** A configuration is encoded as jgroups-raft's "add server" command, with the configuration as the server name. */
    private static final int ADD_SERVER = 0;

    private static final int STRING_NOT_NULL = 1;

    private EntryEncoding() {}

    static boolean isInternal(RaftEntry entry) {
        return entry instanceof RaftEntry.ConfigurationChange;
    }

    static byte[] data(RaftEntry entry) {
        return entry instanceof RaftEntry.ConfigurationChange change
                ? data(change.configuration())
                : ((RaftEntry.Command) entry).data();
    }

    static byte[] data(RaftConfiguration configuration) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            out.writeByte(ADD_SERVER);
            out.writeByte(STRING_NOT_NULL);
            out.writeUTF(configuration.text());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static RaftEntry entry(long term, boolean internal, byte[] data) {
        if (!internal) {
            return new RaftEntry.Command(term, data);
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(data));
        try {
            // Skip the command type and the not-null marker.
            in.skipBytes(2);
            return new RaftEntry.ConfigurationChange(term, RaftConfiguration.parse(in.readUTF()));
        } catch (IOException e) {
            throw new UncheckedIOException("invalid configuration entry", e);
        }
    }

    /** Creates a unique JGroups address that contains the node ID. A manager gets a new address at each start. */
    static Address address(String nodeId) {
        return withNodeId(ExtendedUUID.randomUUID(nodeId), nodeId);
    }

    private static Address withNodeId(ExtendedUUID address, String nodeId) {
        return address.put(RAFT.raft_id_key, Util.stringToBytes(nodeId));
    }

    /** @param candidate a node ID, or empty for no vote */
    static byte[] vote(String candidate) {
        if (candidate.isEmpty()) {
            return new byte[0];
        }
        ByteArrayDataOutputStream out = new ByteArrayDataOutputStream();
        try {
            // JGroups would keep an address with a name in a static cache, for each election.
            Util.writeAddress(withNodeId(ExtendedUUID.randomUUID(), candidate), out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Arrays.copyOf(out.buffer(), out.position());
    }

    static String candidate(byte[] vote) {
        try {
            return vote.length == 0
                    ? ""
                    : HeartbeatProtocol.nodeId(Util.readAddress(new ByteArrayDataInputStream(vote)));
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("the candidate's address in the stored Raft vote is not valid", e);
        }
    }
}
