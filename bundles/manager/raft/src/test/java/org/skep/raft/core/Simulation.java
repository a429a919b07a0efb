package org.skep.raft.core;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One deterministic history of up to five managers. The seed controls time, network, disks, restarts, membership
 * changes and clients. Faults are injected first, and the history ends when all managers have converged afterwards.
 */
final class Simulation {

    private static final long FAULT_PHASE_MILLIS = 6_000;
    private static final long RECOVERY_TIMEOUT_MILLIS = 30_000;

    final Random random;
    final ReplicationLimits limits;
    /** Whether every leader crashes after a few messages. Most bugs occur right after an election. */
    private final boolean crashNewLeaders;

    final RaftInvariants rules = new RaftInvariants();
    long now;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private long number;
    private final Map<String, SimulatedManager> hosts = new TreeMap<>();
    private final Set<List<SimulatedManager>> cutLinks = new HashSet<>();
    /** How many of a thousand messages are lost, duplicated or delayed. */
    private int messageFaultsPerMille;

    /** No new faults are injected before this time. */
    private long noFaultsUntil;

    private boolean injectsFaults;
    private long healedAt = Long.MAX_VALUE;
    private final List<String> trace;

    private record Event(long at, long number, Runnable action) {}

    /** @param trace receives the events; null to disable tracing */
    Simulation(long seed, List<String> trace) {
        random = new Random(seed);
        limits = new ReplicationLimits(
                1 + random.nextInt(4), 24, random.nextBoolean() ? 10 + random.nextInt(100) : 10_000);
        crashNewLeaders = random.nextInt(4) == 0;
        this.trace = trace;
    }

    /** @throws AssertionError if an invariant is violated */
    void run() {
        injectsFaults = true;
        int size = 1 + random.nextInt(5);
        for (String id : List.of("a", "b", "c", "d", "e").subList(0, size)) {
            hosts.put(id, new SimulatedManager(id, this));
        }
        bootstrap(List.copyOf(hosts.keySet()).subList(0, 1 + random.nextInt(size)));
        hosts.values().forEach(SimulatedManager::boot);
        later(500, this::fault);
        later(100, this::runClients);
        later(FAULT_PHASE_MILLIS, this::heal);
        while (now <= FAULT_PHASE_MILLIS + RECOVERY_TIMEOUT_MILLIS) {
            Event event = events.remove();
            now = event.at();
            event.action().run();
            if (hasConverged()) {
                return;
            }
        }
        hosts.values().forEach(host -> trace(host.id, host.describe()));
        throw new AssertionError("no progress in " + RECOVERY_TIMEOUT_MILLIS / 1000 + " s without faults");
    }

    /** Starts these voters and the clients, without faults. {@link #runFor} advances the time. */
    void start(List<String> voters) {
        voters.forEach(id -> hosts.put(id, new SimulatedManager(id, this)));
        bootstrap(voters);
        hosts.values().forEach(SimulatedManager::boot);
        later(100, this::runClients);
    }

    /** Like {@link #start}, with one voter that continues the log of a stopped manager in a new generation. */
    void startForced(SimulatedManager stopped, String generation) {
        SimulatedManager host = new SimulatedManager(stopped.id, this);
        hosts.put(host.id, host);
        host.disk = stopped.disk.copy();
        long term = host.disk.vote().term() + 1;
        host.disk.vote(new Vote(term, ""));
        host.disk.write(
                host.disk.lastIndex() + 1,
                List.of(new RaftEntry.ConfigurationChange(term, new RaftConfiguration(generation, List.of(host.id)))));
        rules.inherit(stopped.rules(), host.disk.snapshotIndex());
        host.boot();
        later(100, this::runClients);
    }

    /** Starts a new manager, which is not a voter yet. */
    void add(String id) {
        SimulatedManager host = new SimulatedManager(id, this);
        hosts.put(id, host);
        host.disk.markIncomplete();
        host.boot();
    }

    void runFor(long millis) {
        long end = now + millis;
        while (events.element().at() <= end) {
            Event event = events.remove();
            now = event.at();
            event.action().run();
        }
        now = end;
    }

    /** Starts with these voters. The other managers are new. */
    private void bootstrap(List<String> voters) {
        for (SimulatedManager host : hosts.values()) {
            if (voters.contains(host.id)) {
                host.disk.vote(new Vote(1, ""));
                host.disk.write(1, List.of(new RaftEntry.ConfigurationChange(1, new RaftConfiguration("g", voters))));
            } else {
                host.disk.markIncomplete();
            }
        }
    }

    void later(long delay, Runnable action) {
        events.add(new Event(now + delay, number++, action));
    }

    void trace(String who, String what) {
        if (trace != null) {
            trace.add(now + " " + who + ": " + what);
        }
    }

    Collection<SimulatedManager> hosts() {
        return hosts.values();
    }

    SimulatedManager host(String id) {
        return hosts.get(id);
    }

    private SimulatedManager any() {
        return List.copyOf(hosts.values()).get(random.nextInt(hosts.size()));
    }

    // The network

    /** @param start the intended incarnation of the receiver; 0 for any */
    void send(SimulatedManager from, SimulatedManager to, int start, RaftMessage message) {
        if (!(message instanceof RaftMessage.Heartbeat) && from.isDueToCrash()) {
            later(0, () -> crash(from, 50 + random.nextInt(500)));
        }
        if (cutLinks.contains(List.of(from, to)) || isMessageFault()) {
            return;
        }
        deliver(from, to, start, message);
        if (isMessageFault()) {
            deliver(from, to, start, message);
        }
    }

    private void deliver(SimulatedManager from, SimulatedManager to, int start, RaftMessage message) {
        int by = from.start();
        int delay = 1 + random.nextInt(3) + (isMessageFault() ? random.nextInt(500) : 0);
        later(delay, () -> {
            // A crash loses some of the messages that were already sent.
            if (from.start() == by || random.nextBoolean()) {
                to.receive(from, by, start, message);
            }
        });
    }

    private boolean isMessageFault() {
        return messageFaultsPerMille > 0 && random.nextInt(1000) < messageFaultsPerMille;
    }

    // Clients

    private void runClients() {
        for (SimulatedManager host : hosts.values()) {
            if (host.isLeader()) {
                if (random.nextInt(3) == 0) {
                    host.read();
                } else {
                    for (int i = random.nextInt(4); i >= 0; i--) {
                        host.propose(new byte[] {(byte) random.nextInt(), (byte) random.nextInt()});
                    }
                }
            }
        }
        later(random.nextInt(100), this::runClients);
    }

    // Faults

    private void fault() {
        if (now >= FAULT_PHASE_MILLIS) {
            return;
        }
        if (now < noFaultsUntil) {
            later(noFaultsUntil - now, this::fault);
            return;
        }
        SimulatedManager host = any();
        long duration = 100 + random.nextInt(random.nextInt(4) == 0 ? 4_000 : 800);
        switch (random.nextInt(15)) {
            case 0, 1, 2 -> crash(host, duration);
            case 3, 4 -> cutLinks(host, any(), duration);
            case 5 -> isolate(host, duration);
            case 6 -> {
                messageFaultsPerMille = random.nextInt(200);
                trace("network", "disorder " + messageFaultsPerMille);
            }
            case 7 -> {
                host.latency = random.nextInt(4) == 0 ? 8_000 : 300;
                trace(host.id, "slow disk");
                later(duration, () -> host.latency = 2);
            }
            case 8 -> {
                host.full = true;
                trace(host.id, "full disk");
                later(duration, () -> host.full = false);
            }
            case 9 -> loseDisk(host);
            case 10 -> {
                if (host.isResponsive()) {
                    trace(host.id, "freezes for " + duration);
                    host.freeze(duration);
                }
            }
            case 11 ->
                hosts.values().stream().filter(SimulatedManager::isLeader).forEach(SimulatedManager::transfer);
            case 12 -> {
                if (host.isResponsive()) {
                    host.snapshot();
                }
            }
            case 13 -> restoreOldDisk(host);
            default -> {
                boolean voter = random.nextInt(3) > 0;
                // Request the change now or not at all, because it may be unsafe later.
                hosts.values().stream()
                        .filter(leader -> leader.isLeader() && leader.isResponsive())
                        .forEach(leader -> leader.change(host.id, voter));
            }
        }
        later(random.nextInt(500), this::fault);
    }

    private void crash(SimulatedManager host, long duration) {
        if (host.isUp() && now >= noFaultsUntil) {
            trace(host.id, "crashes for " + duration);
            host.crash();
            later(duration, () -> restart(host));
        }
    }

    private void restart(SimulatedManager host) {
        if (!host.isUp()) {
            trace(host.id, "starts");
            host.boot();
        }
    }

    private void cutLinks(SimulatedManager from, SimulatedManager to, long duration) {
        trace("network", "cut from " + from.id + " to " + to.id + " for " + duration);
        cutLinks.add(List.of(from, to));
        later(duration, () -> cutLinks.remove(List.of(from, to)));
    }

    private void isolate(SimulatedManager host, long duration) {
        for (SimulatedManager other : hosts.values()) {
            cutLinks(host, other, duration);
            cutLinks(other, host, duration);
        }
    }

    void elected(SimulatedManager host) {
        if (injectsFaults && crashNewLeaders && now < FAULT_PHASE_MILLIS) {
            host.crashAfter(random.nextInt(12));
        }
    }

    /**
     * A minority may lose its disks. Such a manager returns only after every leader that it helped depose has stepped
     * down. The next leader then crashes soon, while another manager is far behind.
     */
    private void loseDisk(SimulatedManager host) {
        isolate(any(), 2_000 + random.nextInt(1_000));
        later(random.nextInt(500), () -> {
            if (!host.isUp() || !canLoseDisk(host) || now < noFaultsUntil) {
                return;
            }
            trace(host.id, "loses its disk");
            long term = host.disk.vote().term();
            host.crash();
            host.wipe();
            later(2_000, () -> replace(host, term));
        });
    }

    /**
     * Restores a VM snapshot. All peers have received the manager's last position, and none crashes before it is back,
     * because a rollback can only be detected if a peer remembers the position.
     */
    private void restoreOldDisk(SimulatedManager host) {
        if (host.disk.configurations().lastEntry().getValue().voters().size() < 2) {
            // Skip this manager: it would become the leader immediately, before any peer could report the rollback.
            return;
        }
        Runnable image = host.captureDiskImage();
        later(random.nextInt(2_000), () -> {
            if (now >= FAULT_PHASE_MILLIS
                    || now < noFaultsUntil
                    || !cutLinks.isEmpty()
                    || !hosts.values().stream().allMatch(SimulatedManager::isResponsive)
                    || !canLoseDisk(host)) {
                return;
            }
            trace(host.id, "is put back to an earlier state");
            host.crash();
            hosts.values().forEach(other -> other.remember(host.id, host.position()));
            image.run();
            host.boot();
            noFaultsUntil = now + 1_000;
        });
    }

    /**
     * Returns whether the manager may lose its disk. Never true during a membership change, which needs the votes of
     * two quorums.
     */
    boolean canLoseDisk(SimulatedManager host) {
        Set<RaftConfiguration> groups = hosts.values().stream()
                .map(other -> other.disk.configurations().lastEntry().getValue())
                .filter(group -> !group.equals(RaftConfiguration.NONE))
                .collect(Collectors.toSet());
        return groups.size() == 1
                && groups.stream()
                        .allMatch(group -> group.isMajority(group.voters().stream()
                                .filter(voter -> !voter.equals(host.id) && isComplete(hosts.get(voter).disk))
                                .toList()));
    }

    private static boolean isComplete(MemoryDisk disk) {
        return disk.isComplete()
                && !disk.configurations().lastEntry().getValue().equals(RaftConfiguration.NONE);
    }

    private void replace(SimulatedManager host, long term) {
        boolean deposed = now < FAULT_PHASE_MILLIS + 3_000
                && hosts.values().stream()
                        .anyMatch(other -> other.isLeader() && other.disk.vote().term() < term);
        if (deposed) {
            later(500, () -> replace(host, term));
        } else {
            host.latency = 300;
            restart(host);
            later(random.nextInt(1_500), () -> {
                host.latency = 2;
                if (now < FAULT_PHASE_MILLIS) {
                    hosts.values().stream().filter(SimulatedManager::isLeader).forEach(leader -> crash(leader, 2_000));
                }
            });
        }
    }

    // Recovery

    private void heal() {
        trace("network", "the faults end");
        healedAt = rules.seen();
        messageFaultsPerMille = 0;
        cutLinks.clear();
        for (SimulatedManager host : hosts.values()) {
            host.full = false;
            host.latency = 2;
        }
    }

    /** Returns whether all managers are running and have an entry that was written after the faults. */
    private boolean hasConverged() {
        return healedAt < rules.seen()
                && hosts.values().stream().allMatch(host -> host.isUp() && host.applied() > healedAt);
    }
}
