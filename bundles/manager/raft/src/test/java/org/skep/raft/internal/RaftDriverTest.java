package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.testing.TestCipher;
import org.skep.daemon.StateCipher;
import org.skep.raft.core.PeerLiveness;
import org.skep.raft.core.Raft;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.core.RaftEntry;
import org.skep.raft.core.RaftLogPosition;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.core.ReplicationLimits;
import org.skep.raft.log.EntryLog;
import org.skep.raft.log.LogRecord;
import org.skep.store.StateMachine;

/** Tests the driver without its thread. The test triggers each iteration. */
class RaftDriverTest {

    private static final byte[] ENTRY = {1};

    @TempDir
    Path directory;

    private final AtomicLong time = new AtomicLong(TimeUnit.SECONDS.toNanos(100));
    private final Map<String, PeerLiveness> contacts = new HashMap<>();
    private final List<RaftMessage> sent = new ArrayList<>();
    private final List<Long> applied = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    /** The pending tasks of the snapshot writer. */
    private final Deque<Runnable> writing = new ArrayDeque<>();

    private long failingIndex;
    private boolean tooLarge;
    private EntryLog log;
    private AppliedState state;
    private LogCompactor snapshots;
    private RaftDriver driver;

    private final class State implements StateMachine {
        @Override
        public long appliedIndex() {
            return applied.isEmpty() ? 0 : applied.getLast();
        }

        @Override
        public void apply(long index, byte[] entry) {
            if (index == failingIndex) {
                throw new AssertionError("entry " + index);
            }
            applied.add(index);
        }

        @Override
        public Snapshot snapshot() {
            long last = appliedIndex();
            return out -> {
                out.write((int) last);
                if (tooLarge) {
                    throw new IOException("No space left on device");
                }
            };
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            throw new IOException("not this one");
        }
    }

    private final class FakeNetwork implements RaftDriver.Network {
        @Override
        public Map<String, PeerLiveness> reachablePeers() {
            return Map.copyOf(contacts);
        }

        @Override
        public void send(String nodeId, RaftMessage message) {
            sent.add(message);
        }

        @Override
        public void sendHeartbeat() {}
    }

    private final class RecordingListener implements RaftDriver.Listener {
        @Override
        public void onStatusChanged() {}

        @Override
        public SkepException onWriteFailed(Throwable why) {
            return SkepException.resource("LOG_UNWRITABLE", "full", "make room", why);
        }

        @Override
        public void onFatalError(String what, Throwable why) {
            failures.add(what);
        }
    }

    @BeforeEach
    void openEmpty() throws Exception {
        log = EntryLog.open(directory.resolve("raft"), 0, new TestCipher());
    }

    @AfterEach
    void close() throws Exception {
        driver.close();
        log.close();
    }

    private void start(String... voters) throws IOException {
        log.vote(1, new byte[0]);
        log.append(List.of(new LogRecord(1, true, EntryEncoding.data(new RaftConfiguration("g", List.of(voters))))));
        state = new AppliedState(new State());
        DiskRaftStorage disk = DiskRaftStorage.open(log, state);
        snapshots = new LogCompactor(state, disk, () -> 1_000, writing::add);
        driver = new RaftDriver(
                new Raft("self", disk, state.index(), ReplicationLimits.DEFAULT, new Random(1)),
                disk,
                state,
                snapshots,
                new FakeNetwork(),
                new RecordingListener(),
                time::get);
        driver.runIteration();
    }

    private void advanceTime(long millis) {
        time.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
        driver.runIteration();
    }

    private void receive(RaftMessage message) {
        driver.receive("leader", message);
        driver.runIteration();
    }

    private void append(long term, long previous, long previousTerm, long committed, RaftEntry... entries) {
        receive(new RaftMessage.AppendEntries(term, previous, previousTerm, List.of(entries), committed));
    }

    private static RaftEntry entry(long term) {
        return new RaftEntry.Command(term, ENTRY);
    }

    /** Becomes the leader of two voters, in term 2. */
    private void lead() throws IOException {
        contacts.put("leader", new PeerLiveness(1, false, RaftLogPosition.NONE));
        start("leader", "self");
        advanceTime(60);
        receive(new RaftMessage.PreVoteResponse(1, 2, true));
        receive(new RaftMessage.RequestVoteResponse(2, 2, true));
        assertThat(driver.status().isLeader()).isTrue();
        sent.clear();
    }

    private static void assertOutcome(CompletionStage<?> stage, String code) {
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> stage.toCompletableFuture().join())
                .satisfies(
                        e -> assertThat(((SkepException) e.getCause()).code()).isEqualTo(code));
    }

    @Test
    void completesProposalWhenApplied() throws Exception {
        lead();
        CompletionStage<Long> write = driver.proposals().propose(ENTRY);
        driver.runIteration();
        assertThat(write.toCompletableFuture()).isNotDone();
        receive(new RaftMessage.AppendEntriesResponse(2, true, 3, 2));
        assertThat(write.toCompletableFuture()).isCompletedWithValue(3L);
        assertThat(applied).containsExactly(3L);
    }

    @Test
    void dropsProposalWhenNewerTermArrivesInSameBatch() throws Exception {
        lead();
        CompletionStage<Long> write = driver.proposals().propose(ENTRY);
        receive(new RaftMessage.AppendEntriesResponse(3, false, 0, 0));
        assertOutcome(write, "NO_LEADER");
        assertThat(sent).isEmpty();
        assertThat(log.lastIndex()).isEqualTo(2);
    }

    @Test
    void reportsUnknownOutcomeAfterLosingLeadership() throws Exception {
        lead();
        CompletionStage<Long> write = driver.proposals().propose(ENTRY);
        driver.runIteration();
        receive(new RaftMessage.AppendEntriesResponse(3, false, 0, 0));
        assertOutcome(write, "OUTCOME_UNKNOWN");
    }

    @Test
    void stopsApplyingAfterFailedEntry() throws Exception {
        start("leader", "self");
        failingIndex = 3;
        append(1, 1, 1, 4, entry(1), entry(1), entry(1));
        append(1, 4, 1, 4);
        assertThat(applied).containsExactly(2L);
        assertThat(failures).hasSize(1);
        assertThat(driver.isStuck()).isTrue();
    }

    @Test
    void handlesRemainingInputsAfterError() throws Exception {
        start("self");
        driver.submit((raft, request) -> {
            throw new AssertionError("no thread");
        });
        CompletionStage<String> next = driver.submit((raft, request) -> request.complete("next"));
        driver.runIteration();
        assertThat(next.toCompletableFuture()).isCompletedWithValue("next");
    }

    @Test
    void sendsNothingAfterVoteWriteFails() throws Exception {
        start("leader", "self", "third");
        log.close();
        receive(new RaftMessage.RequestVote(2, 1, 1, false));
        assertThat(failures).hasSize(1);
        sent.clear();
        receive(new RaftMessage.PreVote(5, 9, 9));
        append(6, 1, 1, 0, entry(6));
        assertThat(sent).isEmpty();
        assertOutcome(driver.proposals().propose(ENTRY), "NO_LEADER");
    }

    /** Counts the vote file's writes by its sequence number. */
    private long writes() throws IOException {
        ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("raft/vote")));
        return Math.max(file.getLong(8), file.getLong(4104));
    }

    @Test
    void writesTermAndVoteTogether() throws Exception {
        start("leader", "self");
        long before = writes();
        receive(new RaftMessage.RequestVote(7, 1, 1, false));
        assertThat(writes()).isEqualTo(before + 1);
        assertThat(log.currentTerm()).isEqualTo(7);
        assertThat(EntryEncoding.candidate(log.votedFor())).isEqualTo("leader");
    }

    @Test
    void failedSnapshotDoesNotCompactLog() throws Exception {
        start("leader", "self");
        append(1, 1, 1, 3, entry(1), entry(1));
        RaftConfiguration group = new RaftConfiguration("g", List.of("leader", "self"));
        Path obstacle = directory.resolve("raft/snapshot.draft/full");
        Files.createDirectories(obstacle);
        snapshots.begin(group, () -> {});
        writing.remove().run();
        assertThat(snapshots.finish()).isFalse();
        assertThat(log.snapshotIndex()).isZero();
        Files.delete(obstacle);

        tooLarge = true;
        snapshots.begin(group, () -> {});
        writing.remove().run();
        assertThat(snapshots.finish()).isFalse();
        assertThat(directory.resolve("raft/snapshot.draft")).doesNotExist();
        tooLarge = false;
        snapshots.begin(group, () -> {});
        writing.remove().run();
        assertThat(snapshots.finish()).isTrue();
        assertThat(log.snapshotIndex()).isEqualTo(3);
    }

    @Test
    void writesContinueDuringSnapshot() throws Exception {
        start("self");
        for (int i = 0; i < 1_000; i++) {
            driver.proposals().propose(ENTRY);
        }
        advanceTime(1_000);
        assertThat(writing).hasSize(1);
        long contained = log.lastIndex();
        CompletionStage<Long> write = driver.proposals().propose(ENTRY);
        driver.runIteration();
        assertThat(write.toCompletableFuture()).isCompletedWithValue(contained + 1);
        assertThat(log.snapshotIndex()).isZero();
        writing.remove().run();
        driver.runIteration();
        assertThat(log.snapshotIndex()).isEqualTo(contained);
        assertThat(log.lastIndex()).isEqualTo(contained + 1);
        StateCipher.Text snapshot = log.snapshot().orElseThrow();
        assertThat(snapshot.read(snapshot.size() - 1, 1)).containsExactly((byte) contained);
    }

    @Test
    void entriesAddedDuringSnapshotDoNotTriggerAnother() throws Exception {
        start("self");
        byte[] large = new byte[33 << 20];
        driver.proposals().propose(large);
        driver.runIteration();
        driver.proposals().propose(large);
        driver.runIteration();
        assertThat(writing).hasSize(1);
        driver.proposals().propose(ENTRY);
        driver.runIteration();

        writing.remove().run();
        driver.runIteration();

        assertThat(log.snapshotIndex()).isEqualTo(log.lastIndex() - 1);
        assertThat(writing).isEmpty();
    }

    @Test
    void failsPendingRequestsOnStop() throws Exception {
        start("self");
        CompletionStage<Void> read = driver.read();
        CompletionStage<Void> change = driver.change("third", true, 3_600_000);
        driver.runIteration();
        assertThat(read.toCompletableFuture()).isCompleted();
        driver.rejectRequests();
        assertOutcome(change, "NO_LEADER");
        assertOutcome(driver.read(), "NO_LEADER");
    }

    @Test
    void blockedLeaderStopsClaimingLeadership() throws Exception {
        start("self");
        time.addAndGet(TimeUnit.MILLISECONDS.toNanos(4_900));
        assertThat(driver.isStuck()).isFalse();
        time.addAndGet(TimeUnit.MILLISECONDS.toNanos(200));
        assertThat(driver.isStuck()).isTrue();
        driver.runIteration();
        assertThat(driver.isStuck()).isFalse();
    }
}
