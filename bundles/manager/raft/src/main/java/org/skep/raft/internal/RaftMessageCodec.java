package org.skep.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.AppendResult;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.util.Bits;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.Util;
import org.skep.raft.core.RaftEntry;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.internal.RaftMessageHeader.Kind;

/**
 * Converts Raft messages to and from JGroups messages. AppendEntries and its response use the jgroups-raft headers. All
 * other messages use {@link RaftMessageHeader}.
 */
final class RaftMessageCodec {

    private final short protocolId;

    /** @param protocolId the JGroups protocol ID under which headers are stored */
    RaftMessageCodec(short protocolId) {
        this.protocolId = protocolId;
    }

    org.jgroups.Message encode(Address self, Address to, RaftMessage message) {
        if (message instanceof RaftMessage.AppendEntries request) {
            LogEntries entries = new LogEntries();
            for (RaftEntry entry : request.entries()) {
                byte[] data = EntryEncoding.data(entry);
                entries.add(new LogEntry(entry.term(), data, 0, data.length, EntryEncoding.isInternal(entry)));
            }
            return new ObjectMessage(to, entries)
                    .putHeader(
                            protocolId,
                            new AppendEntriesRequest(
                                    self,
                                    request.term(),
                                    request.previousIndex(),
                                    request.previousTerm(),
                                    request.term(),
                                    request.commit()));
        }
        if (message instanceof RaftMessage.AppendEntriesResponse response) {
            AppendResult.Result result =
                    response.success() ? AppendResult.Result.OK : AppendResult.Result.FAIL_ENTRY_NOT_FOUND;
            return new EmptyMessage(to)
                    .putHeader(
                            protocolId,
                            new AppendEntriesResponse(
                                    response.term(),
                                    new AppendResult(result, response.index()).commitIndex(response.commit())));
        }
        if (message instanceof RaftMessage.InstallSnapshot chunk) {
            return new BytesMessage(to, chunk.data()).putHeader(protocolId, toHeader(message));
        }
        return new EmptyMessage(to).putHeader(protocolId, toHeader(message));
    }

    private static RaftMessageHeader toHeader(RaftMessage message) {
        return switch (message) {
            case RaftMessage.PreVote request ->
                new RaftMessageHeader(Kind.PRE_VOTE, request.term()).entry(request.lastIndex(), request.lastTerm());
            case RaftMessage.PreVoteResponse response ->
                new RaftMessageHeader(Kind.PRE_VOTE_RESPONSE, response.term())
                        .number(response.requestTerm())
                        .flag(response.granted());
            case RaftMessage.RequestVote request ->
                new RaftMessageHeader(Kind.REQUEST_VOTE, request.term())
                        .entry(request.lastIndex(), request.lastTerm())
                        .flag(request.transfer());
            case RaftMessage.RequestVoteResponse response ->
                new RaftMessageHeader(Kind.REQUEST_VOTE_RESPONSE, response.term())
                        .number(response.requestTerm())
                        .flag(response.granted());
            case RaftMessage.TimeoutNow _ -> new RaftMessageHeader(Kind.TIMEOUT_NOW, message.term());
            case RaftMessage.ReadIndex request ->
                new RaftMessageHeader(Kind.READ_INDEX, request.term()).number(request.sequence());
            case RaftMessage.ReadIndexResponse response ->
                new RaftMessageHeader(Kind.READ_INDEX_RESPONSE, response.term())
                        .number(response.sequence())
                        .flag(response.follows());
            case RaftMessage.InstallSnapshot chunk ->
                new RaftMessageHeader(Kind.INSTALL_SNAPSHOT, chunk.term())
                        .entry(chunk.index(), chunk.indexTerm())
                        .number(chunk.offset())
                        .flag(chunk.done());
            case RaftMessage.InstallSnapshotResponse response ->
                new RaftMessageHeader(Kind.INSTALL_SNAPSHOT_RESPONSE, response.term())
                        .entry(response.index(), response.indexTerm())
                        .number(response.offset())
                        .flag(response.done());
            default -> throw new IllegalArgumentException("cannot encode message: " + message);
        };
    }

    /** Returns empty if this version does not support the message type. */
    Optional<RaftMessage> decode(org.jgroups.Message message) {
        RaftHeader header = message.getHeader(protocolId);
        if (header instanceof AppendEntriesRequest) {
            return Optional.of(appendEntries(serialize(header), ((ObjectMessage) message).getObject()));
        }
        if (header instanceof AppendEntriesResponse) {
            return Optional.of(appendEntriesResponse(serialize(header)));
        }
        return header instanceof RaftMessageHeader raftHeader
                ? raftHeader.kind().map(kind -> decode(kind, raftHeader, message))
                : Optional.empty();
    }

    private static RaftMessage decode(Kind kind, RaftMessageHeader raftHeader, org.jgroups.Message message) {
        long term = raftHeader.currTerm();
        return switch (kind) {
            case PRE_VOTE -> new RaftMessage.PreVote(term, raftHeader.index(), raftHeader.indexTerm());
            case PRE_VOTE_RESPONSE -> new RaftMessage.PreVoteResponse(term, raftHeader.number(), raftHeader.flag());
            case REQUEST_VOTE ->
                new RaftMessage.RequestVote(term, raftHeader.index(), raftHeader.indexTerm(), raftHeader.flag());
            case REQUEST_VOTE_RESPONSE ->
                new RaftMessage.RequestVoteResponse(term, raftHeader.number(), raftHeader.flag());
            case TIMEOUT_NOW -> new RaftMessage.TimeoutNow(term);
            case READ_INDEX -> new RaftMessage.ReadIndex(term, raftHeader.number());
            case READ_INDEX_RESPONSE -> new RaftMessage.ReadIndexResponse(term, raftHeader.number(), raftHeader.flag());
            case INSTALL_SNAPSHOT ->
                new RaftMessage.InstallSnapshot(
                        term,
                        raftHeader.index(),
                        raftHeader.indexTerm(),
                        raftHeader.number(),
                        content(message),
                        raftHeader.flag());
            case INSTALL_SNAPSHOT_RESPONSE ->
                new RaftMessage.InstallSnapshotResponse(
                        term, raftHeader.index(), raftHeader.indexTerm(), raftHeader.number(), raftHeader.flag());
        };
    }

    private static byte[] content(org.jgroups.Message message) {
        int from = message.getOffset();
        return message.hasArray()
                ? Arrays.copyOfRange(message.getArray(), from, from + message.getLength())
                : new byte[0];
    }

    // The jgroups-raft headers do not expose their fields, so read the fields from the serialized form.

    private static ByteArrayDataInputStream serialize(RaftHeader header) {
        ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(header.serializedSize());
        try {
            header.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ByteArrayDataInputStream(out.buffer(), 0, out.position());
    }

    private static RaftMessage appendEntries(ByteArrayDataInputStream in, LogEntries received) {
        try {
            long term = Bits.readLongCompressed(in);
            // Skip the leader's address and the repeated term.
            Util.readAddress(in);
            Bits.readLongCompressed(in);
            long previousIndex = Bits.readLongCompressed(in);
            long previousTerm = Bits.readLongCompressed(in);
            return new RaftMessage.AppendEntries(
                    term, previousIndex, previousTerm, entries(received), Bits.readLongCompressed(in));
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("cannot parse the jgroups-raft header", e);
        }
    }

    private static List<RaftEntry> entries(LogEntries received) {
        if (received == null) {
            return List.of();
        }
        List<RaftEntry> entries = new ArrayList<>(received.size());
        for (LogEntry entry : received) {
            boolean usesWholeArray = entry.command() != null && entry.length() == entry.command().length;
            byte[] data = usesWholeArray
                    ? entry.command()
                    : entry.command() == null
                            ? new byte[0]
                            : Arrays.copyOfRange(entry.command(), entry.offset(), entry.offset() + entry.length());
            entries.add(EntryEncoding.entry(entry.term(), entry.internal(), data));
        }
        return entries;
    }

    private static RaftMessage appendEntriesResponse(ByteArrayDataInputStream in) {
        try {
            long term = Bits.readLongCompressed(in);
            AppendResult result = Util.readStreamable(AppendResult::new, in);
            return new RaftMessage.AppendEntriesResponse(term, result.success(), result.index(), result.commitIndex());
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("cannot parse the jgroups-raft header", e);
        }
    }
}
