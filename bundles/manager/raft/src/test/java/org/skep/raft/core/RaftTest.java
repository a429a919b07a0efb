package org.skep.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests one Raft instance, with scripted messages and time. */
class RaftTest {

    private final MemoryDisk disk = new MemoryDisk();
    private final Map<String, PeerLiveness> contacts = new TreeMap<>();
    private final List<RaftMessage> sent = new ArrayList<>();
    private Raft raft = start();
    private long now = 1_000;
    private long commit;
    private boolean snapshotWanted;

    private Raft start() {
        return new Raft("self", disk, 0, ReplicationLimits.DEFAULT, new Random(1));
    }

    private void bootstrap(String... voters) {
        disk.vote(new Vote(1, ""));
        disk.write(1, List.of(new RaftEntry.ConfigurationChange(1, new RaftConfiguration("g", List.of(voters)))));
        raft = start();
    }

    private void setReachable(String... others) {
        for (String other : others) {
            contacts.put(other, new PeerLiveness(1, false, RaftLogPosition.NONE));
        }
    }

    private void advanceTime(long millis) {
        now += millis;
        raft.update(now, Map.copyOf(contacts));
        raft.tick();
        processReady();
    }

    private void receive(String from, RaftMessage message) {
        raft.update(now, Map.copyOf(contacts));
        raft.receive(from, message);
        processReady();
    }

    private void processReady() {
        for (Optional<Ready> next = raft.ready(); next.isPresent(); next = raft.ready()) {
            Ready ready = next.get();
            ready.vote().ifPresent(disk::vote);
            ready.messages().forEach(envelope -> sent.add(envelope.message()));
            ready.write().ifPresent(write -> {
                disk.write(write.from(), write.entries());
                raft.onWritten(false);
            });
            ready.complete().ifPresent(now -> disk.complete(now, ready.highWaterMark()));
            commit = ready.commit();
            snapshotWanted |= ready.compact();
        }
    }

    private <T extends RaftMessage> List<T> sent(Class<T> kind) {
        List<T> matching =
                sent.stream().filter(kind::isInstance).map(kind::cast).toList();
        sent.clear();
        return matching;
    }

    private static List<RaftEntry> entries(long... terms) {
        return Arrays.stream(terms)
                .<RaftEntry>mapToObj(term -> new RaftEntry.Command(term, new byte[] {1}))
                .toList();
    }

    private void append(long term, long previous, long previousTerm, long committed, long... terms) {
        receive("leader", new RaftMessage.AppendEntries(term, previous, previousTerm, entries(terms), committed));
    }

    private void acknowledge(String by, long index, long committed) {
        receive(by, new RaftMessage.AppendEntriesResponse(raft.status().term(), true, index, committed));
    }

    /** Starts an election in term 2. */
    private void campaign() {
        bootstrap("leader", "self", "third");
        setReachable("leader", "third");
        advanceTime(0);
        advanceTime(60);
        assertThat(sent(RaftMessage.PreVote.class)).hasSize(2);
        receive("leader", new RaftMessage.PreVoteResponse(1, 2, true));
        assertThat(sent(RaftMessage.RequestVote.class)).hasSize(2);
        assertThat(disk.vote()).isEqualTo(new Vote(2, "self"));
    }

    private void lead() {
        campaign();
        receive("leader", new RaftMessage.RequestVoteResponse(2, 2, true));
        assertThat(raft.isLeader()).isTrue();
        sent.clear();
    }

    private void leadAlone() {
        bootstrap("self");
        advanceTime(0);
        assertThat(raft.isLeader()).isTrue();
    }

    // Elections

    @Test
    void countsLateVote() {
        campaign();
        advanceTime(5_000);
        advanceTime(400);
        assertThat(sent(RaftMessage.PreVote.class)).hasSize(2);
        receive("third", new RaftMessage.RequestVoteResponse(2, 2, true));
        assertThat(raft.isLeader()).isTrue();
        assertThat(raft.status().term()).isEqualTo(2);
    }

    @Test
    void preVoteDoesNotCountAsVote() {
        campaign();
        receive("third", new RaftMessage.PreVoteResponse(1, 2, true));
        assertThat(raft.isLeader()).isFalse();
    }

    @Test
    void countsEachVoteOncePerTerm() {
        lead();
        raft.stepDown();
        receive("third", new RaftMessage.RequestVoteResponse(2, 2, true));
        assertThat(raft.isLeader()).isFalse();
    }

    @Test
    void votesOncePerTermAndStoresVoteWithTerm() {
        bootstrap("leader", "self", "third");
        raft.receive("leader", new RaftMessage.RequestVote(7, 1, 1, false));
        Ready ready = raft.ready().orElseThrow();
        assertThat(ready.vote()).contains(new Vote(7, "leader"));
        receive("third", new RaftMessage.RequestVote(7, 1, 1, false));
        assertThat(sent(RaftMessage.RequestVoteResponse.class))
                .containsExactly(new RaftMessage.RequestVoteResponse(7, 7, false));
    }

    @Test
    void doesNotDisruptHealthyLeader() {
        bootstrap("leader", "self", "third");
        setReachable("leader", "third");
        append(2, 1, 1, 0, 2);
        sent.clear();
        receive("third", new RaftMessage.PreVote(3, 9, 9));
        assertThat(sent(RaftMessage.PreVoteResponse.class))
                .containsExactly(new RaftMessage.PreVoteResponse(2, 3, false));
        contacts.put("leader", new PeerLiveness(1, true, RaftLogPosition.NONE));
        receive("third", new RaftMessage.PreVote(3, 9, 9));
        assertThat(sent(RaftMessage.PreVoteResponse.class))
                .containsExactly(new RaftMessage.PreVoteResponse(2, 3, true));
    }

    @Test
    void removedVoterMayCampaignUntilRemovalIsCommitted() {
        bootstrap("leader", "self", "third", "zero");
        setReachable("third", "zero");
        RaftEntry removal =
                new RaftEntry.ConfigurationChange(2, new RaftConfiguration("g", List.of("leader", "third", "zero")));
        receive("leader", new RaftMessage.AppendEntries(2, 1, 1, List.of(removal), 1));
        advanceTime(0);
        advanceTime(0);
        assertThat(sent(RaftMessage.PreVote.class)).hasSize(2);
        append(2, 2, 2, 2);
        contacts.remove("leader");
        sent.clear();
        advanceTime(5_000);
        advanceTime(5_000);
        assertThat(sent(RaftMessage.PreVote.class)).isEmpty();
    }

    @Test
    void voterThatLostItsLogCannotVoteUntilCaughtUp() {
        disk.markIncomplete();
        raft = start();
        RaftEntry group =
                new RaftEntry.ConfigurationChange(1, new RaftConfiguration("g", List.of("leader", "self", "third")));
        receive("leader", new RaftMessage.AppendEntries(1, 0, 0, List.of(group), 5));
        sent.clear();
        receive("third", new RaftMessage.RequestVote(2, 1, 1, false));
        assertThat(sent(RaftMessage.RequestVoteResponse.class).get(0).granted()).isFalse();

        // Entries from earlier terms may not include everything that was acknowledged.
        append(3, 1, 1, 4, 1, 1, 1, 3);
        assertThat(disk.isComplete()).isFalse();
        append(3, 5, 3, 5);
        assertThat(disk.isComplete()).isTrue();
        sent.clear();
        receive("third", new RaftMessage.RequestVote(4, 5, 3, true));
        assertThat(sent(RaftMessage.RequestVoteResponse.class).get(0).granted()).isTrue();
    }

    // Follower

    @Test
    void voterWithRestoredDiskCannotVoteUntilCaughtUp() {
        bootstrap("leader", "self", "third");
        contacts.put("third", new PeerLiveness(1, false, new RaftLogPosition(3, 1, 2)));
        receive("third", new RaftMessage.RequestVote(4, 2, 1, false));
        assertThat(disk.isComplete()).isFalse();
        assertThat(sent(RaftMessage.RequestVoteResponse.class))
                .containsExactly(new RaftMessage.RequestVoteResponse(4, 4, false));
        setReachable("leader");
        append(5, 1, 1, 2, 5);
        assertThat(disk.isComplete()).isTrue();
    }

    @Test
    void voterWithRestoredDiskRejectsDeposedLeader() {
        bootstrap("leader", "self", "third");
        contacts.put("third", new PeerLiveness(1, false, new RaftLogPosition(3, 1, 1)));
        append(2, 1, 1, 2, 2);
        assertThat(disk.lastIndex()).isEqualTo(1);
    }

    @Test
    void rejectsStaleMessageFromSameLeader() {
        append(1, 0, 0, 0, 1);
        append(3, 1, 1, 0, 3);
        append(1, 1, 1, 0, 1);
        assertThat(disk.lastIndex()).isEqualTo(2);
        assertThat(disk.term(2)).isEqualTo(3);
    }

    @Test
    void doesNotAcknowledgeUnwrittenEntries() {
        raft.receive("leader", new RaftMessage.AppendEntries(1, 0, 0, entries(1, 1), 0));
        Ready ready = raft.ready().orElseThrow();
        assertThat(ready.write()).isPresent();
        assertThat(ready.messages()).isEmpty();
        disk.write(1, entries(1));
        raft.onWritten(false);
        assertThat(raft.ready()).isEmpty();
        append(1, 0, 0, 0, 1, 1);
        assertThat(sent(RaftMessage.AppendEntriesResponse.class))
                .containsExactly(new RaftMessage.AppendEntriesResponse(1, true, 2, 0));
    }

    @Test
    void keepsEntriesAfterRedundantSnapshot() {
        append(1, 0, 0, 0, 1, 1, 1);
        sent.clear();
        receive("leader", new RaftMessage.InstallSnapshot(1, 2, 1, 0, new byte[1], true));
        assertThat(disk.lastIndex()).isEqualTo(3);
        assertThat(commit).isEqualTo(2);
        assertThat(sent(RaftMessage.InstallSnapshotResponse.class).get(0).done())
                .isTrue();
    }

    // Leader

    @Test
    void sendsCommitIndexWithNextEntryOrTick() {
        lead();
        contacts.remove("third");
        advanceTime(0);
        acknowledge("leader", 1, 0);
        sent.clear();
        acknowledge("leader", 2, 0);
        // The follower cannot vote until it receives this commit index.
        assertThat(committedToOthers()).containsExactly(2L);
        acknowledge("leader", 2, 2);

        raft.propose(new byte[] {1});
        processReady();
        sent.clear();
        acknowledge("leader", 3, 2);
        assertThat(commit).isEqualTo(3);
        assertThat(committedToOthers()).isEmpty();
        raft.propose(new byte[] {1});
        processReady();
        assertThat(committedToOthers()).containsExactly(3L);

        acknowledge("leader", 4, 3);
        assertThat(committedToOthers()).isEmpty();
        advanceTime(50);
        assertThat(committedToOthers()).containsExactly(4L);
    }

    private List<Long> committedToOthers() {
        return sent(RaftMessage.AppendEntries.class).stream()
                .map(RaftMessage.AppendEntries::commit)
                .toList();
    }

    /** Resending an entry that is still in flight would queue duplicates faster than the link can send them. */
    @Test
    void doesNotResendLargeEntryInFlight() {
        lead();
        acknowledge("leader", 2, 2);
        acknowledge("third", 2, 2);
        raft.propose(new byte[5_000_000]);
        sent.clear();
        processReady();
        assertThat(sent(RaftMessage.AppendEntries.class)).hasSize(2);
        advanceTime(5_000);
        assertThat(sent(RaftMessage.AppendEntries.class)).isEmpty();
        advanceTime(400);
        assertThat(sent(RaftMessage.AppendEntries.class)).hasSize(2);
    }

    @Test
    void limitsTheEntriesInFlightToASlowFollower() {
        lead();
        acknowledge("leader", 2, 2);
        acknowledge("third", 2, 2);
        sent.clear();
        for (int index = 3; index < 103; index++) {
            raft.propose(new byte[100_000]);
            processReady();
            acknowledge("leader", index, 2);
        }
        assertThat(commit).isEqualTo(102);
        assertThat(countSentEntries())
                .as("100 to the fast follower, and 2 MiB to the slow one")
                .isEqualTo(100 + 21);

        acknowledge("third", 3, 2);
        assertThat(countSentEntries()).as("one more message").isEqualTo(6);
        acknowledge("third", 4, 2);
        assertThat(countSentEntries()).isZero();
    }

    private int countSentEntries() {
        return sent(RaftMessage.AppendEntries.class).stream()
                .mapToInt(message -> message.entries().size())
                .sum();
    }

    @Test
    void leaderSurvivesBriefQuorumLoss() {
        lead();
        contacts.clear();
        advanceTime(50);
        advanceTime(900);
        assertThat(raft.isLeader()).isTrue();
        setReachable("third");
        advanceTime(900);
        contacts.clear();
        advanceTime(50);
        assertThat(raft.isLeader()).isTrue();
        advanceTime(1_050);
        assertThat(raft.isLeader()).isFalse();
    }

    @Test
    void doesNotCommitWithOneOfTwoVoters() {
        leadAlone();
        setReachable("leader");
        advanceTime(0);
        acknowledge("leader", commit, 0);
        acknowledge("leader", commit, commit);
        long before = commit;
        assertThat(raft.changeMembership("leader", true)).isEqualTo(Raft.ChangeResult.BEGUN);
        raft.propose(new byte[] {1});
        processReady();
        assertThat(commit).isEqualTo(before);
        assertThat(raft.changeMembership("third", true)).isEqualTo(Raft.ChangeResult.LATER);
        acknowledge("leader", before + 2, before);
        assertThat(commit).isEqualTo(before + 2);
        assertThat(raft.changeMembership("leader", true)).isEqualTo(Raft.ChangeResult.DONE);
    }

    @Test
    void addsVoterOnlyAfterItHasCaughtUp() {
        leadAlone();
        assertThat(raft.changeMembership("third", true)).isEqualTo(Raft.ChangeResult.NOT_CAUGHT_UP);
        setReachable("third");
        advanceTime(0);
        acknowledge("third", commit, 0);
        // The new manager cannot vote until it has received the commit index.
        assertThat(raft.changeMembership("third", true)).isEqualTo(Raft.ChangeResult.NOT_CAUGHT_UP);
    }

    @Test
    void removedLeaderTransfersLeadershipAfterReportingCommit() {
        lead();
        acknowledge("leader", 2, 2);
        assertThat(raft.changeMembership("self", false)).isEqualTo(Raft.ChangeResult.BEGUN);
        processReady();
        raft.receive("leader", new RaftMessage.AppendEntriesResponse(2, true, 3, 2));
        raft.receive("third", new RaftMessage.AppendEntriesResponse(2, true, 3, 2));
        Ready ready = raft.ready().orElseThrow();
        assertThat(ready.commit()).isEqualTo(3);
        assertThat(raft.changeMembership("self", false)).isEqualTo(Raft.ChangeResult.DONE);
        sent.clear();
        processReady();
        assertThat(raft.isLeader()).isFalse();
        assertThat(sent(RaftMessage.TimeoutNow.class)).hasSize(1);
    }

    @Test
    void stepsDownAfterWriteInDoubt() {
        leadAlone();
        failWrite(false);
        assertThat(raft.isLeader()).isTrue();
        failWrite(true);
        assertThat(raft.isLeader()).isFalse();
    }

    /** Makes the pending write fail. */
    private void failWrite(boolean inDoubt) {
        raft.propose(new byte[] {1});
        assertThat(raft.ready().orElseThrow().write()).isPresent();
        raft.onWritten(inDoubt);
    }

    @Test
    void readRequiresQuorumFromLaterRound() {
        lead();
        assertThat(raft.read()).isEmpty();
        acknowledge("leader", 2, 2);
        long proof = raft.read().orElseThrow();
        Ready ready = raft.ready().orElseThrow();
        assertThat(ready.confirmedRead()).isLessThan(proof);
        receive("third", new RaftMessage.ReadIndexResponse(2, proof - 1, true));
        assertThat(raft.read()).hasValue(proof + 1);
        raft.receive("third", new RaftMessage.ReadIndexResponse(2, proof, true));
        assertThat(raft.ready().orElseThrow().confirmedRead()).isEqualTo(proof);
    }

    @Test
    void newMemberReceivesSnapshotInsteadOfOldGeneration() {
        disk.vote(new Vote(1, ""));
        disk.write(
                1,
                List.of(
                        new RaftEntry.ConfigurationChange(
                                1, new RaftConfiguration("earlier", List.of("self", "other"))),
                        new RaftEntry.ConfigurationChange(1, new RaftConfiguration("g", List.of("self")))));
        raft = start();
        setReachable("third");
        advanceTime(0);
        receive("third", new RaftMessage.AppendEntriesResponse(2, false, 0, 0));
        assertThat(snapshotWanted).isTrue();
        disk.compact(commit, 0);
        raft.onCompacted(true);
        sent.clear();
        processReady();
        assertThat(sent(RaftMessage.InstallSnapshot.class)).hasSize(1);
    }

    @Test
    void unwrittenEntriesSurviveCompaction() {
        leadAlone();
        long index = raft.propose(new byte[] {7}).orElseThrow();
        disk.compact(commit, 0);
        raft.onCompacted(true);
        processReady();
        assertThat(commit).isEqualTo(index);
        assertThat(((RaftEntry.Command) disk.get(index)).data()).containsExactly(7);
    }

    @Test
    void doesNotAcknowledgeOldLeaderEntriesToNewLeader() {
        bootstrap("leader", "self", "third");
        setReachable("leader", "third");
        raft.update(now, Map.copyOf(contacts));
        raft.receive("leader", new RaftMessage.AppendEntries(2, 1, 1, entries(2, 2), 1));
        raft.receive("third", new RaftMessage.AppendEntries(3, 9, 2, List.of(), 1));
        processReady();
        assertThat(sent(RaftMessage.AppendEntriesResponse.class))
                .containsExactly(new RaftMessage.AppendEntriesResponse(3, false, 3, 0));
    }
}
