package org.skep.raft.internal;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.skep.api.SkepException;
import org.skep.raft.core.PeerLiveness;
import org.skep.raft.core.Raft;
import org.skep.raft.core.RaftEntry;
import org.skep.raft.core.RaftLogPosition;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.core.RaftSnapshot;
import org.skep.raft.core.RaftStatus;
import org.skep.raft.core.Ready;
import org.skep.raft.core.Vote;
import org.skep.raft.log.WriteInDoubtException;
import org.skep.raft.net.ThreadShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Raft core on a single thread: passes messages and requests to the core, and carries out the core's
 * {@link Ready} output. Methods run on that thread unless documented otherwise.
 */
final class RaftDriver {

    /** The connection to the other managers. */
    interface Network {
        Map<String, PeerLiveness> reachablePeers();

        /** Sends a message, which may be lost. */
        void send(String nodeId, RaftMessage message);

        /** Sends a heartbeat to all peers immediately. */
        void sendHeartbeat();
    }

    /** Receives the driver's events. Methods must not block. */
    interface Listener {
        /** The leader, term or configuration may have changed. */
        void onStatusChanged();

        /** Called when the log cannot be written. Returns the error for the pending proposals. */
        SkepException onWriteFailed(Throwable cause);

        /** The driver has stopped for good, because continuing could violate Raft's safety guarantees. */
        void onFatalError(String reason, Throwable cause);
    }

    private static final Logger LOG = LoggerFactory.getLogger(RaftDriver.class);

    /** Messages are dropped when the queue is full: peers resend them, and network threads must not block. */
    private static final int INPUT_QUEUE_CAPACITY = 8_192;

    private static final long TICK_MILLIS = 50;
    private static final long IDLE_TICK_MILLIS = 1_000;
    /** A leader whose thread is blocked for this long, for example on disk I/O, stops claiming leadership. */
    private static final long STUCK_MILLIS = 5_000;

    /**
     * @param fromPeer whether the input came from a peer. Peer inputs are handled first, because they may end this
     *     manager's leadership.
     */
    private record Input(boolean fromPeer, Runnable action) {}

    private record PendingRead(long sequence, RaftRequest<Void> request) {}

    private final BlockingQueue<Input> inputs = new ArrayBlockingQueue<>(INPUT_QUEUE_CAPACITY);
    private final Set<RaftRequest<?>> requests = ConcurrentHashMap.newKeySet();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "skep-raft-core"));

    private final Raft raft;
    private final DiskRaftStorage log;
    private final AppliedState state;
    private final LogCompactor compactor;
    private final Network network;
    private final Listener listener;
    private final LongSupplier nanoTime;

    private final PendingProposals proposals = new PendingProposals(this);
    private final MembershipChanges membershipChanges = new MembershipChanges();
    private final Deque<PendingRead> reads = new ArrayDeque<>();
    /** Callers that wait for a leadership transfer. */
    private final Deque<CompletableFuture<Void>> transfers = new ArrayDeque<>();

    private long nextTick;
    private boolean writable = true;

    private volatile RaftStatus status;
    private volatile boolean rejectingRequests;
    private volatile boolean failed;
    private volatile long lastIterationAt;

    RaftDriver(
            Raft raft,
            DiskRaftStorage log,
            AppliedState state,
            LogCompactor compactor,
            Network network,
            Listener listener,
            LongSupplier nanoTime) {
        this.raft = raft;
        this.log = log;
        this.state = state;
        this.compactor = compactor;
        this.network = network;
        this.listener = listener;
        this.nanoTime = nanoTime;
        status = raft.status();
        lastIterationAt = now();
    }

    void start() {
        thread.execute(this::run);
    }

    /** Fails all pending and future requests. Thread-safe. */
    void rejectRequests() {
        rejectingRequests = true;
        requests.forEach(RaftRequest::failNotLeader);
    }

    /** Stops the thread and waits for it. Thread-safe. */
    void close() {
        rejectRequests();
        thread.shutdown();
        // Wake the thread, so that it notices the shutdown.
        inputs.offer(new Input(/* fromPeer= */ true, () -> {}));
        ThreadShutdown.await(thread);
    }

    // Inputs; thread-safe

    RaftStatus status() {
        return status;
    }

    /** Returns whether the driver has failed or is blocked, so that another manager should become the leader. */
    boolean isStuck() {
        return failed || now() - lastIterationAt > STUCK_MILLIS;
    }

    PendingProposals proposals() {
        return proposals;
    }

    /** See {@link org.skep.store.Proposer#reserve}. With other voters, a leader whose disk is full steps down instead. */
    void reserve(long bytes) {
        RaftStatus current = status;
        if (current.isLeader() && current.configuration().voters().size() == 1 && !rejectingRequests) {
            try {
                log.reserve(bytes);
            } catch (IOException e) {
                throw listener.onWriteFailed(e);
            }
        }
    }

    void receive(String from, RaftMessage message) {
        offer(new Input(/* fromPeer= */ true, () -> raft.receive(from, message)));
    }

    /** Triggers a tick immediately, after a change among the peers. */
    void wake() {
        offer(new Input(/* fromPeer= */ true, raft::tick));
    }

    private boolean offer(Input input) {
        return !failed && inputs.offer(input);
    }

    /** @param action runs on the Raft thread, and completes the request */
    <T> CompletionStage<T> submit(BiConsumer<Raft, RaftRequest<T>> action) {
        RaftRequest<T> request = new RaftRequest<>();
        requests.add(request);
        request.outcome().whenComplete((result, failure) -> requests.remove(request));
        if (rejectingRequests || !offer(new Input(/* fromPeer= */ false, () -> action.accept(raft, request)))) {
            request.failNotLeader();
        }
        return request.outcome();
    }

    /** Completes once this manager has confirmed its leadership and applied all previously acknowledged entries. */
    CompletionStage<Void> read() {
        return submit((core, request) -> {
            OptionalLong sequence = core.read();
            if (sequence.isPresent()) {
                reads.add(new PendingRead(sequence.getAsLong(), request));
            } else {
                request.failNotLeader();
            }
        });
    }

    /**
     * Makes a manager a voter or a learner.
     *
     * @param timeoutMillis how long to wait for the change to become safe
     */
    CompletionStage<Void> change(String nodeId, boolean voter, long timeoutMillis) {
        return submit((core, request) -> membershipChanges.add(nodeId, voter, now() + timeoutMillis, request));
    }

    /** Completes once this manager is no longer the leader, or immediately if there is no other voter. */
    CompletionStage<Void> transfer() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean queued = offer(new Input(
                /* fromPeer= */ false, () -> {
                    if (raft.isLeader()
                            && raft.status().configuration().voters().size() > 1) {
                        raft.transferLeadership();
                        transfers.add(done);
                    } else {
                        done.complete(null);
                    }
                }));
        if (!queued) {
            done.complete(null);
        }
        return done;
    }

    // The Raft thread

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    private void run() {
        List<Input> batch = new ArrayList<>();
        while (!thread.isShutdown()) {
            try {
                Input first = inputs.poll(Math.max(0, nextTick - now()), TimeUnit.MILLISECONDS);
                if (first != null) {
                    batch.add(first);
                    inputs.drainTo(batch);
                }
            } catch (InterruptedException e) {
                return;
            }
            runIteration(batch);
            batch.clear();
        }
    }

    /** Handles a batch of inputs and any due timers. */
    private void runIteration(List<Input> batch) {
        if (failed) {
            nextTick = now() + IDLE_TICK_MILLIS;
            return;
        }
        runGuarded(() -> raft.update(now(), network.reachablePeers()));
        runGuarded(batch, /* fromPeer= */ true);
        if (now() >= nextTick) {
            runGuarded(raft::tick);
            nextTick = now() + IDLE_TICK_MILLIS;
        }
        runGuarded(batch, /* fromPeer= */ false);
        runGuarded(this::processReady);
        if (!failed && !(raft.isIdle() && membershipChanges.isEmpty())) {
            nextTick = Math.min(nextTick, now() + TICK_MILLIS);
        }
    }

    /** Handles the queued inputs. For tests. */
    void runIteration() {
        List<Input> batch = new ArrayList<>();
        inputs.drainTo(batch);
        runIteration(batch);
    }

    private void runGuarded(List<Input> batch, boolean fromPeer) {
        for (Input input : batch) {
            if (input.fromPeer() == fromPeer) {
                runGuarded(input.action());
            }
        }
    }

    private void runGuarded(Runnable action) {
        if (failed) {
            return;
        }
        try {
            action.run();
        } catch (Throwable e) {
            // Catch errors too, so that the remaining inputs are still handled.
            LOG.error("Unexpected error in Raft", e);
            raft.stepDown();
        }
    }

    private void processReady() {
        if (compactor.isWritten()) {
            raft.onCompacted(compactor.finish());
        }
        membershipChanges.advance(raft, now());
        for (Optional<Ready> next = raft.ready(); next.isPresent(); next = raft.ready()) {
            processReady(next.get());
            if (failed) {
                return;
            }
            membershipChanges.advance(raft, now());
        }
        publishStatus();
        if (compactor.isDue()) {
            compact();
        }
        lastIterationAt = now();
    }

    private void processReady(Ready ready) {
        ready.logMessages().forEach(LOG::info);
        if (ready.vote().isPresent() && !write(ready.vote().get())) {
            return;
        }
        ready.messages().forEach(envelope -> send(envelope.to(), envelope.message()));
        ready.snapshotChunk().ifPresent(this::storeChunk);
        ready.write().ifPresent(this::write);
        apply(ready.commit());
        while (!reads.isEmpty() && reads.peek().sequence() <= ready.confirmedRead()) {
            reads.remove().request().complete(null);
        }
        ready.complete().ifPresent(complete -> storeCompleteFlag(complete, ready.highWaterMark()));
        if (ready.compact()) {
            compact();
        }
    }

    private void send(String to, RaftMessage message) {
        try {
            network.send(to, message);
        } catch (RuntimeException e) {
            LOG.debug("Dropped a message to manager {}", to, e);
        }
    }

    private void fail(String reason, Throwable cause) {
        failed = true;
        failLeaderRequests();
        requests.forEach(RaftRequest::failNotLeader);
        listener.onFatalError(reason, cause);
    }

    private boolean write(Vote vote) {
        try {
            log.write(vote);
            return true;
        } catch (IOException e) {
            fail("cannot write the Raft term and vote", e);
            return false;
        }
    }

    private void write(Ready.Write write) {
        Throwable failure = null;
        try {
            log.write(write);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failure = e;
        }
        raft.onWritten(failure instanceof WriteInDoubtException);
        if (failure == null) {
            writable = true;
            return;
        }
        if (writable) {
            writable = false;
            LOG.error("Cannot write the Raft log; changes are rejected until it is writable", failure);
        }
        if (raft.isLeader()) {
            proposals.rejectAfter(log.lastIndex(), listener.onWriteFailed(failure));
        }
    }

    private void apply(long commit) {
        for (long index = state.index() + 1; index <= commit && !failed; index++) {
            RaftEntry entry = log.get(index);
            try {
                state.apply(index, entry);
            } catch (Throwable e) {
                // Later entries depend on this one, so none can be applied.
                fail("entry " + index + " of the log cannot be applied", e);
                return;
            }
            if (entry instanceof RaftEntry.ConfigurationChange change) {
                LOG.info(
                        "The voting managers are now {}", change.configuration().voters());
            }
            log.onApplied(index);
            proposals.onApplied(index);
        }
    }

    private void storeCompleteFlag(boolean complete, RaftLogPosition highWaterMark) {
        try {
            log.setComplete(complete, highWaterMark);
        } catch (IOException e) {
            LOG.warn("Cannot record whether the Raft log is complete; it will be checked again at the next start", e);
        }
    }

    // Snapshots

    private void compact() {
        compactor.begin(raft.configuration(state.index()), this::wake);
    }

    private void storeChunk(RaftMessage.InstallSnapshot chunk) {
        boolean stored = false;
        try {
            log.appendChunk(chunk);
            if (chunk.done()) {
                install(log.finishIncoming());
            }
            stored = true;
        } catch (IOException | RuntimeException e) {
            LOG.error("Cannot store the leader's snapshot", e);
            log.discardIncoming();
        }
        if (!failed) {
            raft.onChunkStored(stored);
        }
    }

    private void install(RaftSnapshot snapshot) throws IOException {
        // Install the snapshot in the log before the state machine: after a crash, a state machine that is ahead of its
        // log is treated as damaged.
        log.install(AppliedState.readConfiguration(snapshot));
        try {
            state.load(snapshot);
            LOG.info("Installed a snapshot of {} bytes, up to entry {}", snapshot.size(), snapshot.index());
        } catch (Throwable e) {
            fail("the leader's snapshot cannot be applied", e);
        }
    }

    // Published status

    private void publishStatus() {
        RaftStatus before = status;
        RaftStatus current = raft.status();
        status = current;
        // Fail the requests whenever this manager is not the leader, because leadership may have been gained and lost
        // within one iteration.
        if (!current.isLeader() || before.isLeader() && current.term() != before.term()) {
            failLeaderRequests();
        }
        if (current.isLeader() && !before.isLeader()) {
            network.sendHeartbeat();
        }
        if (before.configuration().voters().size() == 1
                && current.configuration().voters().size() > 1) {
            log.releaseReserve();
        }
        boolean statusUnchanged = before.leader().equals(current.leader())
                && before.term() == current.term()
                && before.committedInTerm() == current.committedInTerm()
                && before.configuration().equals(current.configuration());
        if (!statusUnchanged) {
            listener.onStatusChanged();
        }
    }

    /** Ends the pending requests that require leadership. */
    private void failLeaderRequests() {
        proposals.failAll();
        membershipChanges.failAll();
        while (!reads.isEmpty()) {
            reads.remove().request().failNotLeader();
        }
        while (!transfers.isEmpty()) {
            transfers.remove().complete(null);
        }
    }
}
