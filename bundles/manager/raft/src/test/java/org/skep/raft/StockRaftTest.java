package org.skep.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInput;
import java.io.DataOutput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.StateMachine;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Shows why Skep has its own Raft core: the {@code RAFT} protocol of jgroups-raft can lose an acknowledged write.
 *
 * <p>If this test fails after an update of jgroups-raft, the library has fixed this fault. Then reconsider the decision
 * in {@code docs/internals/decisions.md}.
 */
class StockRaftTest {

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (Member member : members) {
            member.raft.stop();
            member.raft.log().close();
        }
    }

    /**
     * A follower responds to an entry that it has already committed with the length of its own log, without comparing
     * logs. The leader counts that response as a copy of a different entry at the same index.
     */
    @Test
    void stockProtocolLosesAcknowledgedWrite() throws Exception {
        Member a = start("A");
        Member b = start("B");
        Member c = start("C");
        elect(1, a, b, c);
        a.write("first");
        replicate(a, b, c);
        assertThat(members).allSatisfy(member -> assertThat(member.applied).containsExactly("first"));

        // A is partitioned from the others, so its next entry stays in its own log.
        CompletableFuture<byte[]> partitioned = a.write("partitioned");
        a.outbox.clear();
        assertThat(partitioned).isNotDone();
        elect(2, b, c);

        // A returns as a follower, and B probes A's log. B accepts a write before A's response arrives.
        elect(2, b, a, c);
        b.raft.flushCommitTable(a.address);
        deliver(b, a);
        CompletableFuture<byte[]> acknowledged = b.write("acknowledged");
        deliver(a, b);
        assertThat(acknowledged).isCompleted();

        // B crashes before the write reaches another member. A has the longest log of the two survivors.
        elect(3, a, c);
        a.write("last");
        replicate(a, c);

        assertThat(List.of(a, c))
                .allSatisfy(survivor ->
                        assertThat(survivor.applied).contains("first", "last").doesNotContain("acknowledged"));
    }

    private Member start(String name) throws Exception {
        Member member = new Member(name);
        members.add(member);
        member.raft.init();
        member.raft.start();
        return member;
    }

    /** Installs the result of an election, as the {@code ELECTION} protocol does. The first member is the leader. */
    private static void elect(int term, Member... group) {
        Address leader = group[0].address;
        View view = View.create(
                leader, term, Arrays.stream(group).map(member -> member.address).toList());
        for (Member member : group) {
            member.raft.down(new Event(Event.VIEW_CHANGE, view));
            member.raft.setLeaderAndTerm(leader, term);
        }
    }

    /** Exchanges messages until the leader has nothing left to resend. */
    private static void replicate(Member leader, Member... followers) {
        while (!leader.outbox.isEmpty()) {
            deliver(leader, followers);
            for (Member follower : followers) {
                deliver(follower, leader);
            }
            leader.raft.flushCommitTable();
        }
    }

    /** Delivers the sender's queued messages in order. Members that are not listed are unreachable. */
    private static void deliver(Member sender, Member... reachable) {
        while (!sender.outbox.isEmpty()) {
            Message message = sender.outbox.remove();
            for (Member receiver : reachable) {
                if (message.dest() == null || message.dest().equals(receiver.address)) {
                    receiver.raft.up(message);
                }
            }
        }
    }

    /** One {@code RAFT} instance, its state machine, and a transport that queues outgoing messages. */
    private static final class Member extends Protocol implements StateMachine {

        final Queue<Message> outbox = new ArrayDeque<>();
        final List<String> applied = new ArrayList<>();
        final Address address;
        final RAFT raft;

        Member(String name) {
            address = ExtendedUUID.randomUUID(name).put(RAFT.raft_id_key, name.getBytes(UTF_8));
            raft = new RAFT()
                    .raftId(name)
                    .members(List.of("A", "B", "C"))
                    .logClass(InMemoryLog.class.getName())
                    .logPrefix(name)
                    .stateMachine(this)
                    .synchronous(true)
                    .resendInterval(Integer.MAX_VALUE);
            raft.setAddress(address);
            raft.setDownProtocol(this);
        }

        CompletableFuture<byte[]> write(String value) throws Exception {
            byte[] bytes = value.getBytes(UTF_8);
            return raft.setAsync(bytes, 0, bytes.length);
        }

        @Override
        public Object down(Message message) {
            outbox.add(message.setSrc(address));
            return null;
        }

        @Override
        public Object down(Event event) {
            return null;
        }

        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            applied.add(new String(data, offset, length, UTF_8));
            return new byte[0];
        }

        @Override
        public void readContentFrom(DataInput in) {
            throw new UnsupportedOperationException("the test takes no snapshots");
        }

        @Override
        public void writeContentTo(DataOutput out) {
            throw new UnsupportedOperationException("the test takes no snapshots");
        }
    }
}
