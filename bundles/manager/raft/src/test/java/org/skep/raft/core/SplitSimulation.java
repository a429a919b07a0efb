package org.skep.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One history of a split. Three or five managers lose their quorum, one of them forces a new cluster, and a majority of
 * the others returns and accepts writes. The sides then get into contact. Each side is a {@link Simulation} with its own
 * invariants, and each node runs the real resolver.
 */
final class SplitSimulation {

    /** The only nodes that reach both sides in the end. */
    enum Contact {
        MANAGERS,
        WORKER_OF_OLD_SIDE,
        WORKER_OF_FORCED_SIDE
    }

    private static final long ROUND_MILLIS = 500;
    private static final int MAX_ROUNDS = 60;

    private final long seed;
    private final Random random;
    private final Contact contact;
    private final List<String> trace;
    private final List<Simulation> sides = new ArrayList<>();
    private final List<SimulatedNode> nodes = new ArrayList<>();

    /** The nodes that the other nodes cannot reach, apart from the {@link #bridges}. */
    private final Set<SimulatedNode> isolated = new HashSet<>();

    private final Set<SimulatedNode> bridges = new HashSet<>();

    SplitSimulation(long seed, Contact contact, List<String> trace) {
        this.seed = seed;
        this.random = new Random(seed * 7919);
        this.contact = contact;
        this.trace = trace;
    }

    void run() throws InterruptedException {
        Simulation original = newSide();
        List<String> ids = List.of("a", "b", "c", "d", "e").subList(0, random.nextBoolean() ? 5 : 3);
        original.start(ids);
        List<SimulatedNode> managers = ids.stream().map(this::addNode).toList();
        managers.forEach(node -> node.manage(original));
        SimulatedNode oldWorker = addNode("old-worker");
        SimulatedNode forcedWorker = addNode("forced-worker");
        nodes.forEach(node -> node.know(managers));
        awaitWrite(original);
        runUntil("all nodes have a session", () -> nodes.stream().allMatch(node -> node.session() == original));

        // The last manager forces a new cluster, sometimes twice.
        SimulatedNode forced = managers.getLast();
        List<SimulatedNode> old = new ArrayList<>(managers.subList(0, managers.size() - 1));
        old.forEach(SimulatedNode::powerOff);
        isolated.addAll(List.of(forced, forcedWorker));
        Simulation forcedSide = force(forced);
        if (random.nextBoolean()) {
            forcedSide = force(forced);
        }

        // Of five managers, one may return only after the split has ended.
        List<SimulatedNode> late = old.size() == 4 && random.nextBoolean() ? List.of(old.remove(0)) : List.of();
        old.forEach(SimulatedNode::powerOn);
        awaitWrite(original);
        if (random.nextBoolean()) {
            SimulatedNode joined = addNode("joined");
            original.add(joined.id);
            joined.manage(original);
            joined.know(managers);
            changeVoter(original, joined.id, true);
            old.add(joined);
        }
        // Without the forced manager's address, a worker of the old side cannot find the other side.
        if (contact != Contact.WORKER_OF_OLD_SIDE && random.nextBoolean()) {
            changeVoter(original, forced.id, false);
        }
        Simulation oldSide = original;
        Simulation winner = forcedSide;
        if (late.isEmpty() && contact == Contact.MANAGERS && random.nextInt(3) == 0) {
            // An operator forces the old side too, so that side is the later generation.
            isolated.add(old.get(0));
            Simulation first = forcedSide;
            forced.powerOff();
            forcedWorker.powerOff();
            winner = force(old.get(0));
            forced.powerOn();
            forcedWorker.powerOn();
            runUntil(
                    "the first forced side has stepped down",
                    () -> !first.host(forced.id).isUp());
        } else {
            Simulation remaining = winner;
            runUntil(
                    "each worker is on its side",
                    () -> oldWorker.session() == oldSide && forcedWorker.session() == remaining);
            awaitWrite(oldSide);
        }

        bridges.addAll(
                switch (contact) {
                    case MANAGERS ->
                        nodes.stream().filter(SimulatedNode::isManager).toList();
                    case WORKER_OF_OLD_SIDE -> List.of(oldWorker);
                    case WORKER_OF_FORCED_SIDE -> List.of(forcedWorker);
                });
        checkEnd(winner, late);
    }

    private void checkEnd(Simulation winner, List<SimulatedNode> late) throws InterruptedException {
        BooleanSupplier oneSideRuns = () -> sides.stream()
                .filter(side -> side != winner)
                .flatMap(side -> side.hosts().stream())
                .noneMatch(SimulatedManager::isUp);
        runUntil("the old managers have stepped down", oneSideRuns);
        List<SimulatedNode> workers =
                bridges.stream().filter(node -> !node.isManager()).toList();
        runUntil(
                "the nodes that can choose are on the remaining side",
                () -> workers.stream().allMatch(node -> node.session() == winner));

        isolated.clear();
        late.forEach(SimulatedNode::powerOn);
        runUntil("the late manager has stepped down", () -> {
            assertThat(workers).as("nodes that went back").allMatch(node -> node.session() == winner);
            return oneSideRuns.getAsBoolean();
        });
        nodes.stream().filter(node -> random.nextInt(4) == 0).forEach(node -> {
            node.powerOff();
            node.powerOn();
        });
        runUntil(
                "all nodes are on the remaining side", () -> nodes.stream().allMatch(node -> node.session() == winner));
        awaitWrite(winner);
    }

    private Simulation newSide() {
        Simulation side = new Simulation(seed + sides.size(), trace);
        sides.add(side);
        return side;
    }

    private SimulatedNode addNode(String id) {
        SimulatedNode node = new SimulatedNode(id, this::reachableFrom, random);
        nodes.add(node);
        return node;
    }

    private List<SimulatedNode> reachableFrom(SimulatedNode from) {
        return nodes.stream()
                .filter(to -> isolated.contains(from) == isolated.contains(to) || bridges.contains(from))
                .toList();
    }

    private Simulation force(SimulatedNode node) throws InterruptedException {
        Simulation side = newSide();
        node.force(side, Instant.ofEpochMilli(sides.get(0).now));
        awaitWrite(side);
        return side;
    }

    private void changeVoter(Simulation side, String id, boolean voter) throws InterruptedException {
        runUntil("the voters have changed", () -> {
            List<SimulatedManager> running =
                    side.hosts().stream().filter(SimulatedManager::isUp).toList();
            running.stream().filter(SimulatedManager::isLeader).forEach(leader -> leader.changeVoter(id, voter));
            return running.stream().allMatch(host -> host.configuration().isVoter(id) == voter);
        });
    }

    private void awaitWrite(Simulation side) throws InterruptedException {
        long before = side.rules.seen();
        runUntil("a side accepts a write", () -> side.rules.seen() > before + 5);
    }

    private void runUntil(String description, BooleanSupplier condition) throws InterruptedException {
        trace.add("waiting until " + description);
        for (int round = 0; !condition.getAsBoolean(); round++) {
            assertThat(round).as("rounds until " + description).isLessThan(MAX_ROUNDS);
            sides.forEach(side -> side.runFor(ROUND_MILLIS));
            List<SimulatedNode> order = new ArrayList<>(nodes);
            Collections.shuffle(order, random);
            for (SimulatedNode node : order) {
                node.runRound();
            }
        }
    }
}
