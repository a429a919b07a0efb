package org.skep.raft.core;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.protocol.generation.SignedGeneration;
import org.skep.store.generation.Generation;
import org.skep.store.generation.GenerationReport;
import org.skep.store.generation.SplitResolver;

/** A node of a {@link SplitSimulation}: a resolver, a session with any known manager, and possibly a Raft member. */
final class SimulatedNode implements SplitResolver.Node, KnownManagers {

    final String id;
    private final Function<SimulatedNode, List<SimulatedNode>> network;
    private final Random random;
    private SplitResolver resolver = new SplitResolver(this, this);
    private boolean on = true;

    /** Null on a worker. */
    private Simulation side;

    private List<Manager> known = List.of();
    private final Set<Endpoint> previousManagers = new HashSet<>();
    private final List<Manager> formerManagers = new ArrayList<>();

    /** The manager at the other end of this node's session, or null. */
    private SimulatedNode sessionManager;

    private Simulation sessionSide;

    /** @param network returns the nodes to which a node can connect */
    SimulatedNode(String id, Function<SimulatedNode, List<SimulatedNode>> network, Random random) {
        this.id = id;
        this.network = network;
        this.random = random;
    }

    private static Manager manager(String nodeId) {
        return new Manager(nodeId, new Endpoint(nodeId, Endpoint.MANAGER_PORT));
    }

    void manage(Simulation newSide) {
        side = newSide;
    }

    void know(List<SimulatedNode> managers) {
        known = managers.stream().map(node -> manager(node.id)).toList();
    }

    boolean isManager() {
        return on && side != null;
    }

    /** Returns the side with which this node has a session, or null. */
    Simulation session() {
        return sessionManager == null ? null : sessionSide;
    }

    void powerOff() {
        if (isManager()) {
            side.host(id).crash();
        }
        on = false;
        sessionManager = null;
    }

    void powerOn() {
        on = true;
        resolver = new SplitResolver(this, this);
        if (side != null) {
            side.host(id).boot();
        }
    }

    void force(Simulation newSide, Instant now) {
        Generation next = generation().force(now, id);
        voters().stream().filter(voter -> !voter.nodeId().equals(id)).forEach(formerManagers::add);
        side.host(id).crash();
        newSide.startForced(side.host(id), next.text());
        side = newSide;
        update(List.of(manager(id)));
    }

    private Generation generation() {
        return Generation.parse(side.host(id).configuration().generation());
    }

    private List<Manager> voters() {
        return side.host(id).configuration().voters().stream()
                .map(SimulatedNode::manager)
                .toList();
    }

    void runRound() throws InterruptedException {
        if (on) {
            updateSession();
            if (isManager() || random.nextInt(4) == 0 && sessionManager == null) {
                resolver.recheck();
            }
            resolver.run();
        }
    }

    /** A session message can arrive at any time, and replaces the known managers. */
    private void updateSession() {
        if (sessionManager != null
                && (sessionManager.side != sessionSide
                        || !sessionManager.on
                        || !network.apply(this).contains(sessionManager))) {
            sessionManager = null;
        }
        List<SimulatedNode> candidates = network.apply(this).stream()
                .filter(node -> node.isManager() && known.contains(manager(node.id)))
                .filter(node -> node.side.hosts().stream().anyMatch(SimulatedManager::isLeader))
                .toList();
        boolean opens = sessionManager == null && !candidates.isEmpty();
        if (opens) {
            sessionManager = candidates.get(random.nextInt(candidates.size()));
            sessionSide = sessionManager.side;
        }
        if (opens || sessionManager != null && random.nextInt(4) == 0) {
            update(sessionManager.voters());
            resolver.recheck();
        }
    }

    /** A quarter of the calls fail. */
    private List<SimulatedNode> respondingManagers(Set<Endpoint> addresses) {
        return network.apply(this).stream()
                .filter(node -> node != this && node.isManager())
                .filter(node -> addresses.contains(manager(node.id).address()) && random.nextInt(4) > 0)
                .toList();
    }

    @Override
    public Optional<GenerationReport> ownReport() {
        return isManager()
                ? Optional.of(new GenerationReport(
                        generation(), voters(), formerManagers, SignedGeneration.getDefaultInstance()))
                : Optional.empty();
    }

    @Override
    public Set<Endpoint> previousManagers() {
        return previousManagers;
    }

    @Override
    public Map<Endpoint, GenerationReport> query(Set<Endpoint> managers) {
        Map<Endpoint, GenerationReport> reports = new HashMap<>();
        respondingManagers(managers)
                .forEach(node ->
                        reports.put(manager(node.id).address(), node.ownReport().orElseThrow()));
        return reports;
    }

    @Override
    public void passOn(GenerationReport report, Set<Endpoint> managers) throws InterruptedException {
        for (SimulatedNode node : respondingManagers(managers)) {
            node.resolver.accept(report);
        }
    }

    @Override
    public void stepDown(Generation later) {
        if (isManager() && later.supersedes(generation())) {
            side.trace(id, "steps down");
            side.host(id).crash();
            side = null;
        }
    }

    @Override
    public List<Manager> all() {
        return known;
    }

    @Override
    public void update(List<Manager> managers) {
        if (!managers.isEmpty()) {
            known.forEach(manager -> previousManagers.add(manager.address()));
            managers.forEach(manager -> previousManagers.remove(manager.address()));
            known = managers;
        }
    }

    @Override
    public Follower follow(Runnable listener) {
        throw new AssertionError("the resolver needs no listener");
    }
}
