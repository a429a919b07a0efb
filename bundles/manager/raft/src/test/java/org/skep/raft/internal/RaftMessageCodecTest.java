package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.core.RaftEntry;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.net.HeartbeatProtocol;

/** Tests wire compatibility between versions. The expected bytes were written by the previous release. */
class RaftMessageCodecTest {

    private static final short PROTOCOL = 700;
    private static final RaftConfiguration CONFIGURATION = new RaftConfiguration("g", List.of("a", "b"));
    private static final String TO = "01000000000c00000000000000020000000000000002000107726166742d69640162000102bc";

    private final RaftProtocol consensus = new RaftProtocol("a", new HeartbeatProtocol("a", java.util.Map::of));
    private final RaftMessageCodec codec = new RaftMessageCodec(PROTOCOL);

    private static Address address(String nodeId, long number) {
        return new ExtendedUUID(number, number).put(RAFT.raft_id_key, Util.stringToBytes(nodeId));
    }

    static List<Arguments> messages() {
        String leader = "07d0010400000c00000000000000010000000000000001000107726166742d69640161010401060102010501";
        List<RaftEntry> entries = List.of(
                new RaftEntry.Command(3, new byte[] {1, 2, 3}), new RaftEntry.ConfigurationChange(3, CONFIGURATION));
        return List.of(
                Arguments.of(
                        new RaftMessage.AppendEntries(4, 6, 2, entries, 5),
                        leader + "07d4010201030100000003010203000103010000000900010005672061206201"),
                Arguments.of(new RaftMessage.AppendEntries(4, 6, 2, List.of(), 5), leader + "07d400"),
                Arguments.of(new RaftMessage.AppendEntriesResponse(4, true, 6, 5), "07d1010401000106010500"),
                Arguments.of(new RaftMessage.AppendEntriesResponse(4, false, 6, 5), "07d101040101010106010500"),
                Arguments.of(new RaftMessage.PreVote(5, 7, 3), "1b59010500000107010300"),
                Arguments.of(new RaftMessage.PreVoteResponse(4, 5, true), "1b590104010100000105"),
                Arguments.of(new RaftMessage.RequestVote(5, 7, 3, true), "1b59010502010107010300"),
                Arguments.of(new RaftMessage.RequestVoteResponse(5, 5, true), "1b590105030100000105"),
                Arguments.of(new RaftMessage.TimeoutNow(5), "1b5901050400000000"),
                Arguments.of(new RaftMessage.ReadIndex(5, 9), "1b590105050000000109"),
                Arguments.of(new RaftMessage.ReadIndexResponse(5, 9, true), "1b590105060100000109"),
                Arguments.of(
                        new RaftMessage.InstallSnapshot(5, 7, 3, 9, new byte[] {7, 8}, true),
                        "1b5901050701010701030109000000020708"),
                Arguments.of(new RaftMessage.InstallSnapshotResponse(5, 7, 3, 9, false), "1b5901050800010701030109"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void matchesWireFormatOfPreviousRelease(RaftMessage message, String bytes) throws Exception {
        org.jgroups.Message sent = codec.encode(address("a", 1), address("b", 2), message);
        ByteArrayDataOutputStream out = new ByteArrayDataOutputStream();
        sent.writeTo(out);
        assertThat(HexFormat.of().formatHex(Arrays.copyOf(out.buffer(), out.position())))
                .isEqualTo(TO + bytes);
        assertThat(codec.decode(sent)).get().usingRecursiveComparison().isEqualTo(message);
    }

    @Test
    void ignoresUnknownMessageType() throws Exception {
        RaftMessageHeader signal = new RaftMessageHeader();
        signal.readFrom(new ByteArrayDataInputStream(HexFormat.of().parseHex("01056300000000")));
        org.jgroups.Message message =
                new EmptyMessage(address("a", 1)).setSrc(address("b", 2)).putHeader(PROTOCOL, signal);
        assertThat(codec.decode(message)).isEmpty();
        consensus.setReceiver((from, said) -> {
            throw new AssertionError(said);
        });
        assertThat(consensus.up(message)).isNull();
    }

    @Test
    void readsStoredConfigurationsAndVotes() {
        assertThat(EntryEncoding.data(CONFIGURATION)).isEqualTo(HexFormat.of().parseHex("000100056720612062"));
        assertThat(EntryEncoding.entry(1, true, EntryEncoding.data(CONFIGURATION)))
                .isEqualTo(new RaftEntry.ConfigurationChange(1, CONFIGURATION));
        String vote = TO.substring(6, TO.length() - 8);
        assertThat(EntryEncoding.candidate(HexFormat.of().parseHex(vote))).isEqualTo("b");
        assertThat(EntryEncoding.candidate(EntryEncoding.vote("node"))).isEqualTo("node");
        assertThat(EntryEncoding.candidate(EntryEncoding.vote(""))).isEmpty();
    }
}
