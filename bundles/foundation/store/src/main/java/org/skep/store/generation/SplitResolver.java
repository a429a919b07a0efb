package org.skep.store.generation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.KnownManagers.Manager;

/**
 * Compares the generations of the current and former managers that this node can reach. If a generation supersedes
 * another, this node moves to the later generation, and passes that generation's report on to the superseded managers.
 *
 * <p>Only a report of the same round is passed on. Old managers therefore keep their role if the forced side is lost
 * too. Every node runs a resolver, on one thread.
 */
public final class SplitResolver {

    /** For this many rounds after a split, the managers of the old side are queried even if no list contains them. */
    private static final int FOLLOW_UP_ROUNDS = 120;

    /** The node that runs the resolver. */
    public interface Node {

        /** Returns the report of this node, or empty unless the node runs Raft. */
        Optional<GenerationReport> ownReport();

        /** Returns the addresses that the known managers had before their latest changes. */
        Set<Endpoint> previousManagers();

        /** Returns the reports of the managers that respond. */
        Map<Endpoint, GenerationReport> query(Set<Endpoint> managers) throws InterruptedException;

        /** Passes the report on to the managers that respond, which call {@link #accept}. */
        void passOn(GenerationReport report, Set<Endpoint> managers) throws InterruptedException;

        /** Stops this manager, unless its generation has changed and is no longer superseded. */
        void stepDown(Generation later) throws InterruptedException;
    }

    private final Node node;
    private final KnownManagers knownManagers;

    /** The managers that are not queried again until {@link #recheck}, or until another manager responds. */
    private final Set<Endpoint> upToDate = new HashSet<>();

    private Set<Endpoint> formerManagers = Set.of();
    private final Set<Endpoint> oldSide = new HashSet<>();
    private List<Manager> newSide = List.of();
    private int followUpRounds;
    private Generation latestSeen = Generation.NONE;

    public SplitResolver(Node node, KnownManagers knownManagers) {
        this.node = node;
        this.knownManagers = knownManagers;
    }

    /** Makes the next round query all managers. */
    public void recheck() {
        upToDate.clear();
    }

    /** Runs one round. */
    public void run() throws InterruptedException {
        followUp();
        Optional<GenerationReport> own = node.ownReport();
        own.ifPresent(report -> formerManagers = addresses(report.formerManagers()));
        Set<Endpoint> known = addresses(knownManagers.all());
        Map<Endpoint, GenerationReport> reports = query(known);
        List<GenerationReport> ownSide = Stream.concat(
                        own.stream(),
                        known.stream().filter(reports::containsKey).map(reports::get))
                .toList();
        if (!ownSide.isEmpty()) {
            formerManagers = addresses(ownSide.stream()
                    .flatMap(report -> report.formerManagers().stream())
                    .toList());
        }

        List<GenerationReport> all = new ArrayList<>(reports.values());
        own.ifPresent(all::add);
        all.stream().filter(this::isLatestForced).forEach(report -> latestSeen = report.generation());
        Optional<GenerationReport> latest = all.stream()
                .filter(report -> all.stream().anyMatch(report::supersedes))
                .filter(report -> all.stream().noneMatch(other -> other.supersedes(report)))
                .findFirst();
        if (latest.isPresent()) {
            GenerationReport winner = latest.get();
            Set<Endpoint> superseded = new HashSet<>();
            reports.forEach((address, report) -> {
                if (winner.supersedes(report)) {
                    superseded.add(address);
                }
            });
            all.stream().filter(winner::supersedes).forEach(report -> superseded.addAll(addresses(report.managers())));
            resolve(winner, superseded, ownSide.stream().anyMatch(winner::supersedes));
        } else if (own.isEmpty() && Collections.disjoint(upToDate, known)) {
            findForcedSide();
        }
    }

    /** No known manager responds. If those managers have stepped down, the forced manager is a previous manager. */
    private void findForcedSide() throws InterruptedException {
        for (GenerationReport report : node.query(node.previousManagers()).values()) {
            if (isLatestForced(report)) {
                addKnownManagers(report.managers());
            }
        }
    }

    private void addKnownManagers(List<Manager> managers) {
        knownManagers.update(Stream.concat(knownManagers.all().stream(), managers.stream())
                .distinct()
                .toList());
    }

    private boolean isLatestForced(GenerationReport report) {
        return report.generation().isForced() && !latestSeen.supersedes(report.generation());
    }

    /** Handles a report that another node has passed on, and whose signature is valid. */
    public void accept(GenerationReport report) throws InterruptedException {
        Optional<GenerationReport> own = node.ownReport().filter(report::supersedes);
        if (own.isPresent()) {
            resolve(report, addresses(own.get().managers()), /* move= */ true);
        }
    }

    private Map<Endpoint, GenerationReport> query(Set<Endpoint> known) throws InterruptedException {
        Set<Endpoint> due = new HashSet<>(known);
        due.addAll(formerManagers);
        due.addAll(oldSide);
        upToDate.retainAll(due);
        due.removeAll(upToDate);
        Map<Endpoint, GenerationReport> reports = new HashMap<>(node.query(due));
        if (!reports.isEmpty()) {
            reports.putAll(node.query(Set.copyOf(upToDate)));
            upToDate.clear();
            upToDate.addAll(reports.keySet());
        }
        return reports;
    }

    /** @param move whether this node is on the old side, or could connect to the old side */
    private void resolve(GenerationReport winner, Set<Endpoint> superseded, boolean move) throws InterruptedException {
        if (move) {
            knownManagers.update(winner.managers());
            node.stepDown(winner.generation());
        }
        latestSeen = winner.generation();
        newSide = winner.managers();
        oldSide.addAll(superseded);
        oldSide.removeAll(addresses(newSide));
        upToDate.removeAll(oldSide);
        followUpRounds = FOLLOW_UP_ROUNDS;
        node.passOn(winner, Set.copyOf(oldSide));
    }

    /** Until this node's session with the old side has ended, that session can replace the known managers again. */
    private void followUp() {
        if (followUpRounds == 0) {
            oldSide.clear();
            return;
        }
        followUpRounds--;
        List<Manager> known = knownManagers.all();
        if (oldSide.containsAll(addresses(known)) && Collections.disjoint(known, newSide)) {
            addKnownManagers(newSide);
        }
    }

    private static Set<Endpoint> addresses(Collection<Manager> managers) {
        return managers.stream().map(Manager::address).collect(Collectors.toSet());
    }
}
