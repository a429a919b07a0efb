package org.skep.raft.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A simulated manager with a durable disk and a process that can crash at any time. It mirrors the real driver. */
final class SimulatedManager {

    private static final long HEARTBEAT_MILLIS = 200;
    private static final int MAX_MISSED_HEARTBEATS = 6;
    private static final long TICK_MILLIS = 50;
    private static final long IDLE_TICK_MILLIS = 1_000;
    /** A leader whose disk is blocked for this long stops claiming leadership. */
    private static final long STUCK_MILLIS = 5_000;

    final String id;
    private final Simulation simulation;

    MemoryDisk disk = new MemoryDisk();
    /** The maximum duration of a write in milliseconds. */
    int latency = 2;

    boolean full;
    /** The stored state, which lags behind the applied state. */
    private long storedIndex;

    private long storedState;

    /** The number of messages that it sends before it crashes; negative if no crash is planned. */
    private int messagesUntilCrash = -1;

    /** Counts starts and crashes; odd while the process runs. */
    private int start;

    private Raft raft;
    private RaftStatus currentStatus;
    private boolean frozen;
    private final Deque<Runnable> deferredSteps = new ArrayDeque<>();
    private final Map<String, Integer> missedHeartbeats = new TreeMap<>();
    /** The last seen incarnation of each peer, reachable or not. */
    private final Map<String, Integer> known = new HashMap<>();

    private Map<String, PeerLiveness> contacts = Map.of();
    /** The furthest known log position of each manager. */
    private final Map<String, RaftLogPosition> positions = new TreeMap<>();
    /** The write in progress, which blocks all other work. */
    private Ready.Write writing;

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long lastIterationAt;
    private long nextTick;
    private long applied;
    private long state;
    private final Map<Long, Write> writes = new HashMap<>();
    private final List<Read> reads = new ArrayList<>();

    /** A pending write, and the latest index observed before it started. */
    private record Write(byte[] data, long before) {}

    private record Read(long sequence, long before) {}

    SimulatedManager(String id, Simulation simulation) {
        this.id = id;
        this.simulation = simulation;
    }

    // Lifecycle

    boolean isUp() {
        return start % 2 == 1;
    }

    int start() {
        return start;
    }

    void boot() {
        start++;
        if (storedIndex < disk.snapshotIndex()) {
            keep(disk.snapshotIndex(), MemoryDisk.state(disk.snapshot()));
        }
        applied = storedIndex;
        state = storedState;
        if (applied > disk.lastIndex()) {
            throw new AssertionError(
                    id + " has applied entry " + applied + ", but its log ends with " + disk.lastIndex());
        }
        raft = new Raft(id, disk, applied, simulation.limits, simulation.random);
        currentStatus = raft.status();
        lastIterationAt = simulation.now;
        schedule(0);
        scheduleInProcess(simulation.random.nextInt((int) HEARTBEAT_MILLIS), this::beat);
    }

    private void keep(long index, long newState) {
        storedIndex = index;
        storedState = newState;
    }

    /** Any part of a write in progress may have reached the disk. */
    void crash() {
        start++;
        messagesUntilCrash = -1;
        if (writing != null) {
            writePart(writing, writing.entries().size() + 1);
        }
        writing = null;
        frozen = false;
        deferredSteps.clear();
        missedHeartbeats.clear();
        known.clear();
        contacts = Map.of();
        positions.clear();
        waiting.clear();
        writes.clear();
        reads.clear();
        simulation.hosts().forEach(other -> other.onConnectionClosed(id));
    }

    /** The connection to a peer has closed. A running peer reconnects immediately. */
    private void onConnectionClosed(String other) {
        if (contacts.containsKey(other)) {
            missedHeartbeats.merge(other, MAX_MISSED_HEARTBEATS - 2, Math::max);
            shortenTimeout(other);
        }
    }

    private void shortenTimeout(String other) {
        contacts = new TreeMap<>(contacts);
        contacts.computeIfPresent(
                other, (any, contact) -> new PeerLiveness(contact.incarnation(), true, contact.rememberedPosition()));
    }

    void crashAfter(int messages) {
        messagesUntilCrash = messages;
    }

    boolean isDueToCrash() {
        return messagesUntilCrash >= 0 && messagesUntilCrash-- == 0;
    }

    /** Erases the disk. */
    void wipe() {
        disk = new MemoryDisk();
        disk.markIncomplete();
        keep(0, 0);
    }

    /** Captures the disk like a VM snapshot. Returns an action that restores it. */
    Runnable captureDiskImage() {
        MemoryDisk copy = disk.copy();
        long index = storedIndex;
        long then = storedState;
        return () -> {
            disk = copy;
            keep(index, then);
        };
    }

    void remember(String other, RaftLogPosition position) {
        positions.merge(other, position, RaftLogPosition::max);
    }

    RaftLogPosition rememberedPosition(String other) {
        return positions.getOrDefault(other, RaftLogPosition.NONE);
    }

    /** Returns the furthest position of this disk, including all acknowledged entries. */
    RaftLogPosition position() {
        return new RaftLogPosition(disk.vote().term(), disk.term(disk.lastIndex()), disk.lastIndex());
    }

    /** Suspends the process, including its heartbeat counting. */
    void freeze(long millis) {
        int same = start;
        frozen = true;
        simulation.later(millis, () -> {
            if (same == start) {
                frozen = false;
                while (!frozen && !deferredSteps.isEmpty()) {
                    deferredSteps.poll().run();
                }
            }
        });
    }

    /** Schedules a step that runs only if this process is still running. */
    private void scheduleInProcess(long delay, Runnable step) {
        int same = start;
        simulation.later(delay, () -> runIfSameProcess(same, step));
    }

    private void runIfSameProcess(int same, Runnable step) {
        if (same != start) {
            return;
        }
        if (frozen) {
            deferredSteps.add(step);
        } else {
            step.run();
        }
    }

    // Heartbeats

    private void beat() {
        RaftMessage beat = new RaftMessage.Heartbeat(
                currentStatus.term(), currentStatus.isLeader() && simulation.now - lastIterationAt <= STUCK_MILLIS);
        for (SimulatedManager other : simulation.hosts()) {
            if (other != this) {
                simulation.send(this, other, 0, beat);
            }
        }
        for (String other : List.copyOf(missedHeartbeats.keySet())) {
            int missed = missedHeartbeats.merge(other, 1, Integer::sum);
            if (missed >= MAX_MISSED_HEARTBEATS) {
                missedHeartbeats.remove(other);
                contacts = new TreeMap<>(contacts);
                contacts.remove(other);
                handle(raft::tick);
            } else if (missed == MAX_MISSED_HEARTBEATS / 2) {
                shortenTimeout(other);
            }
        }
        scheduleInProcess(HEARTBEAT_MILLIS, this::beat);
    }

    /**
     * @param by the sender's incarnation
     * @param to the intended incarnation of the receiver; 0 for any
     */
    void receive(SimulatedManager from, int by, int to, RaftMessage message) {
        if (isUp() && (to == 0 || to == start)) {
            runIfSameProcess(start, () -> acceptMessage(from, by, message));
        }
    }

    private void acceptMessage(SimulatedManager from, int by, RaftMessage message) {
        PeerLiveness contact = contacts.get(from.id);
        boolean same = contact != null && contact.incarnation().equals(by);
        int last = known.getOrDefault(from.id, 0);
        if (contact != null && last > by || last != by && !(message instanceof RaftMessage.Heartbeat)) {
            return;
        }
        known.put(from.id, by);
        missedHeartbeats.put(from.id, 0);
        if (from.start == by) {
            from.positions.forEach(this::remember);
            remember(from.id, from.currentStatus.position());
        }
        if (!same || contact.suspected()) {
            contacts = new TreeMap<>(contacts);
            contacts.put(from.id, new PeerLiveness(by, false, from.rememberedPosition(id)));
        }
        if (!same) {
            handle(raft::tick);
        }
        if (!(message instanceof RaftMessage.Heartbeat beat) || changesLeader(from.id, beat)) {
            handle(() -> raft.receive(from.id, message));
        }
    }

    private boolean changesLeader(String other, RaftMessage.Heartbeat beat) {
        return beat.isLeader() != currentStatus.leader().filter(other::equals).isPresent();
    }

    // The Raft thread

    private void schedule(long pause) {
        long at = simulation.now + pause;
        nextTick = at;
        scheduleInProcess(pause, () -> {
            if (nextTick == at) {
                if (writing == null) {
                    handle(raft::tick);
                }
                schedule(raft.isIdle() ? IDLE_TICK_MILLIS : TICK_MILLIS);
            }
        });
    }

    /** Handles an input after all earlier inputs. */
    private void handle(Runnable input) {
        if (writing != null) {
            waiting.add(input);
            return;
        }
        raft.update(simulation.now, contacts);
        input.run();
        processReady();
    }

    private void processReady() {
        lastIterationAt = simulation.now;
        for (Optional<Ready> next = raft.ready(); next.isPresent(); next = raft.ready()) {
            Ready ready = next.get();
            ready.logMessages().forEach(note -> simulation.trace(id, note));
            ready.vote().ifPresent(disk::vote);
            if (ready.vote().isPresent() || !ready.logMessages().isEmpty()) {
                boolean led = currentStatus.isLeader();
                currentStatus = raft.status();
                if (currentStatus.isLeader() && !led) {
                    simulation.elected(this);
                }
            }
            if (currentStatus.isLeader()) {
                simulation.rules.checkLeader(id, currentStatus.term());
            }
            for (Ready.Envelope envelope : ready.messages()) {
                PeerLiveness contact = contacts.get(envelope.to());
                if (contact != null) {
                    simulation.send(
                            this, simulation.host(envelope.to()), (int) contact.incarnation(), envelope.message());
                }
            }
            if (ready.write().isPresent()) {
                write(ready, ready.write().get());
                return;
            }
            finish(ready);
        }
        if (raft.isIdle() || nextTick <= simulation.now + TICK_MILLIS) {
            drainInputs();
        } else {
            schedule(TICK_MILLIS);
            drainInputs();
        }
    }

    /** Handles all inputs that arrived while the disk was busy. */
    private void drainInputs() {
        if (!waiting.isEmpty()) {
            List<Runnable> batch = List.copyOf(waiting);
            waiting.clear();
            handle(() -> batch.forEach(Runnable::run));
        }
    }

    private void write(Ready ready, Ready.Write write) {
        writing = write;
        scheduleInProcess(simulation.random.nextInt(latency + 1), () -> {
            if (full) {
                writePart(write, write.entries().size());
            } else {
                disk.write(write.from(), write.entries());
            }
            writing = null;
            raft.onWritten(false);
            finish(ready);
            processReady();
        });
    }

    /** Writes nothing, or fewer than {@code bound} entries. */
    private void writePart(Ready.Write write, int bound) {
        if (simulation.random.nextBoolean()) {
            disk.write(write.from(), write.entries().subList(0, simulation.random.nextInt(bound)));
        }
    }

    private void finish(Ready ready) {
        ready.snapshotChunk().ifPresent(this::keep);
        for (long index = applied + 1; index <= ready.commit(); index++) {
            RaftEntry entry = disk.get(index);
            state = simulation.rules.checkApplied(id, index, entry);
            applied = index;
            Write write = writes.remove(index);
            if (write != null && entry instanceof RaftEntry.Command command && command.data() == write.data()) {
                simulation.rules.checkWrite(index, write.before());
            }
        }
        reads.removeIf(read -> {
            boolean proven = read.sequence() <= ready.confirmedRead();
            if (proven) {
                simulation.rules.checkRead(applied, read.before());
            }
            return proven;
        });
        if (simulation.random.nextInt(8) == 0) {
            keep(applied, state);
        }
        ready.complete().ifPresent(now -> disk.complete(now, ready.highWaterMark()));
        if (ready.compact()) {
            compact();
        }
    }

    private void keep(RaftMessage.InstallSnapshot part) {
        if (!full) {
            disk.storeChunk(part);
        }
        if (!full && part.done()) {
            RaftSnapshot snapshot = disk.snapshot();
            simulation.rules.checkSnapshot(id, snapshot);
            applied = snapshot.index();
            state = MemoryDisk.state(snapshot);
            keep(applied, state);
        }
        raft.onChunkStored(!full);
    }

    /** Simulates a separate thread that writes the snapshot while the log keeps growing. */
    private void compact() {
        long index = applied;
        long then = state;
        scheduleInProcess(
                simulation.random.nextInt(50),
                () -> handle(() -> {
                    boolean possible = !full && index >= disk.snapshotIndex();
                    if (possible) {
                        disk.compact(index, then);
                    }
                    raft.onCompacted(possible);
                }));
    }

    // Requests

    /** Returns whether this manager considers itself the leader. */
    boolean isLeader() {
        return isUp() && currentStatus.isLeader();
    }

    boolean isResponsive() {
        return isUp() && !frozen;
    }

    RaftInvariants rules() {
        return simulation.rules;
    }

    RaftConfiguration configuration() {
        return disk.configurations().lastEntry().getValue();
    }

    long applied() {
        return applied;
    }

    /** Describes the state, for debugging a failed history. */
    String describe() {
        return "up " + isUp() + ", reachable peers " + contacts.keySet() + ", log " + disk.snapshotIndex() + "-"
                + disk.lastIndex()
                + " of term " + disk.term(disk.lastIndex()) + ", complete " + disk.isComplete() + ", " + disk.vote()
                + ", "
                + (isUp() ? raft.status() : "");
    }

    void propose(byte[] data) {
        long before = simulation.rules.seen();
        handle(() -> raft.propose(data).ifPresent(index -> writes.put(index, new Write(data, before))));
    }

    void read() {
        long before = simulation.rules.seen();
        handle(() -> raft.read().ifPresent(sequence -> reads.add(new Read(sequence, before))));
    }

    void transfer() {
        handle(raft::transferLeadership);
    }

    void change(String nodeId, boolean voter) {
        handle(() -> {
            // Operators do not add a manager that is down, or remove one while another has lost its disk: too few
            // copies would remain.
            SimulatedManager other = simulation.host(nodeId);
            if (voter ? other.isUp() : simulation.canLoseDisk(other)) {
                simulation.trace(
                        id, (voter ? "add " : "remove ") + nodeId + ": " + raft.changeMembership(nodeId, voter));
            }
        });
    }

    /** Like {@link #change}, also if a manager is down. */
    void changeVoter(String nodeId, boolean voter) {
        handle(() -> simulation.trace(id, "change " + nodeId + ": " + raft.changeMembership(nodeId, voter)));
    }

    void snapshot() {
        handle(this::compact);
    }
}
