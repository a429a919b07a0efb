package org.skep.rules.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.placement.Replacement.Group;
import org.skep.rules.placement.Verdict.Cause;
import org.skep.rules.placement.Verdict.State;
import org.skep.store.View;

/**
 * Decides whether working tasks may stop. Their replacements must have the sources of their mounts, their image, their
 * start conditions and a node. The first two take requests to nodes, whose results an instance keeps, so use one instance
 * for one attempt of an operation.
 */
public final class ReplacementCheck implements AutoCloseable {
    public static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Optional<NodeRequestBroker> broker;
    private final Map<TaskSpec, MountSearch> searches = new HashMap<>();
    private final Map<TaskSpec, ImagePreparation> pulls = new HashMap<>();
    private final Map<TaskSpec, Verdict> prepared = new HashMap<>();

    public ReplacementCheck(NodeRequestBroker broker) {
        this(Optional.of(broker));
    }

    private ReplacementCheck(Optional<NodeRequestBroker> broker) {
        this.broker = broker;
    }

    /** Returns a check that assumes that the nodes have all sources and images. Use this check in a transaction. */
    public static ReplacementCheck withoutRequests() {
        return new ReplacementCheck(Optional.empty());
    }

    /** Does not block. While the verdict is {@link State#WAITING}, call this again with the current state. */
    public Verdict evaluate(Replacement replacement, Instant now) {
        List<Verdict> verdicts = new ArrayList<>();
        replacement.groups.forEach(
                group -> verdicts.add(prepare(replacement, group, now).of(group.service())));
        List<String> nodeIds =
                verdicts.stream().flatMap(verdict -> verdict.nodeIds().stream()).toList();
        replacement.groups.forEach(
                group -> verdicts.add(replacement.checkDependencies(group, now).of(group.service())));
        return verdicts.stream()
                .filter(verdict -> verdict.state() != State.READY)
                .max(Comparator.comparing(Verdict::state))
                .orElseGet(() -> replacement.checkNodes(new ReplacementNodes(replacement.view, search(replacement))))
                .preferring(nodeIds);
    }

    /** Like {@link #evaluate}, but waits until the timeout for a verdict other than {@link State#WAITING}. */
    public Verdict await(Supplier<Replacement> replacement, Duration timeout) throws InterruptedException {
        for (long start = System.nanoTime(); ; Thread.sleep(POLL_INTERVAL.toMillis())) {
            Verdict verdict = evaluate(replacement.get(), Instant.now());
            if (verdict.state() != State.WAITING || System.nanoTime() - start >= timeout.toNanos()) {
                return verdict;
            }
        }
    }

    /** Only the tasks of a single service choose among the nodes by their sources. */
    private Optional<MountSearch> search(Replacement replacement) {
        return replacement.groups.size() == 1
                ? Optional.ofNullable(
                        searches.get(replacement.groups.get(0).spec().getTask()))
                : Optional.empty();
    }

    private Verdict prepare(Replacement replacement, Group group, Instant now) {
        TaskSpec key = group.spec().getTask();
        if (broker.isEmpty() || !replacement.needsPreparation(group) || prepared.containsKey(key)) {
            return prepared.getOrDefault(key, Verdict.ready(List.of()));
        }
        Verdict verdict = checkSourcesAndImage(replacement, group, now);
        if (verdict.state() != State.WAITING) {
            prepared.put(key, verdict);
            Optional.ofNullable(pulls.remove(key)).ifPresent(ImagePreparation::close);
        }
        return verdict;
    }

    private Verdict checkSourcesAndImage(Replacement replacement, Group group, Instant now) {
        View view = replacement.view;
        ServiceSpec spec = group.spec();
        if (!isSearched(view, group, now)) {
            return Verdict.waiting(Cause.MOUNT, "the nodes have not reported on the task's mounts");
        }
        ReplacementNodes nodes = new ReplacementNodes(view, Optional.ofNullable(searches.get(spec.getTask())));
        List<Node> destinations = replacement.destinations(group, nodes);
        Set<Node> usable = new HashSet<>(searches.containsKey(spec.getTask()) ? List.of() : destinations);
        for (Task task : searches.containsKey(spec.getTask()) ? group.tasks() : List.<Task>of()) {
            List<Node> own = replacement.destinationsOf(task, spec, destinations, nodes);
            Optional<String> missing = nodes.explainSources(task, spec, own);
            if (missing.isPresent() && replacement.requiresSources(task)) {
                return Verdict.blocked(Cause.MOUNT, missing.get());
            }
            Set<String> lacking = nodes.findMissingSources(task, spec, own).keySet();
            own.stream().filter(node -> !lacking.contains(node.getId())).forEach(usable::add);
        }
        List<Node> candidates = destinations.stream().filter(usable::contains).toList();
        Optional<ImagePreparation.Result> pulled = pulls.computeIfAbsent(
                        spec.getTask(), any -> new ImagePreparation(broker.orElseThrow(), spec, group.tasks(), now))
                .poll(view, candidates, now, replacement.maxPullTime);
        if (pulled.isEmpty()) {
            return Verdict.waiting(Cause.IMAGE, "the node has not pulled the image");
        }
        if (!pulled.get().error().isEmpty()) {
            return Verdict.blocked(Cause.IMAGE, pulled.get().error());
        }
        return Verdict.ready(List.of())
                .preferring(
                        pulled.get().nodeIds().isEmpty() && candidates.size() < destinations.size()
                                ? candidates.stream().map(Node::getId).toList()
                                : pulled.get().nodeIds());
    }

    /** Starts the search if a replacement requires a source. After an election, the nodes must connect first. */
    private boolean isSearched(View view, Group group, Instant now) {
        TaskSpec key = group.spec().getTask();
        if (!searches.containsKey(key) && key.getContainer().getMountsCount() > 0) {
            Set<String> sources = group.tasks().stream()
                    .map(task -> new ReplacementNodes(view).replacement(task, group.spec()))
                    .flatMap(next -> SourceCheck.names(view, next).stream())
                    .collect(Collectors.toSet());
            if (!sources.isEmpty()) {
                if (view.nodes().all().stream()
                        .anyMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN)) {
                    return false;
                }
                searches.put(
                        key, new MountSearch(broker.orElseThrow(), view.nodes().all(), sources, now));
            }
        }
        return !searches.containsKey(key) || searches.get(key).isDone(now);
    }

    @Override
    public void close() {
        searches.values().forEach(MountSearch::close);
        pulls.values().forEach(ImagePreparation::close);
    }
}
