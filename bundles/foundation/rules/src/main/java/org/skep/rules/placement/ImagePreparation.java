package org.skep.rules.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.ImageName;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.value.GoDuration;
import org.skep.rules.RegistryAuthInjector;
import org.skep.rules.StockEngine;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * The part of a {@link ReplacementCheck} that takes time: destinations pull the image before the old tasks stop. Only the
 * old tasks' nodes and a few others pull, unless all of those fail, so that an image is not copied to every node.
 */
final class ImagePreparation implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 20;
    /** If no task can stay on its node, the scheduler gets at least this choice. */
    private static final int MIN_NEW_NODES = 3;

    /**
     * @param nodeIds the nodes that the replacements must prefer; empty for all
     * @param error why the old tasks must not stop; otherwise empty
     */
    record Result(List<String> nodeIds, String error) {}

    private final NodeRequestBroker broker;
    private final ServiceSpec spec;
    private final List<Task> oldTasks;
    private final Instant start;
    private final Set<String> oldNodes = new HashSet<>();
    private final Set<String> selected = new HashSet<>();
    private final Set<String> withImage = new HashSet<>();
    private final Map<String, NodeRequest> pulls = new HashMap<>();
    private final Map<String, Integer> attempts = new HashMap<>();

    ImagePreparation(NodeRequestBroker broker, ServiceSpec spec, List<Task> oldTasks, Instant start) {
        this.broker = broker;
        this.spec = spec;
        this.oldTasks = oldTasks;
        this.start = start;
        oldTasks.forEach(task -> oldNodes.add(task.getNodeId()));
    }

    /** Starts the missing pulls. Returns empty while a node pulls. */
    Optional<Result> poll(View view, List<Node> destinations, Instant now, Optional<Duration> maxWait) {
        if (selected.isEmpty()) {
            select(view, destinations);
        }
        Optional<String> expired = maxWait.filter(limit -> !now.isBefore(start.plus(limit)))
                .map(limit -> "the pull of " + image() + " has not ended after " + GoDuration.print(limit));
        boolean hasChoice = destinations.stream().map(Node::getId).anyMatch(withImage::contains);
        Map<Node, Optional<String>> errors = new LinkedHashMap<>();
        destinations.stream()
                .filter(node -> selected.contains(node.getId()))
                .forEach(node -> errors.put(node, pull(node, view, hasChoice).or(() -> expired)));
        if (errors.containsValue(Optional.empty())) {
            return Optional.empty();
        }
        List<String> usable = errors.keySet().stream()
                .filter(node -> errors.get(node).orElseThrow().isEmpty())
                .map(Node::getId)
                .toList();
        if (usable.isEmpty()
                && expired.isEmpty()
                && selected.addAll(destinations.stream().map(Node::getId).toList())) {
            return poll(view, destinations, now, maxWait);
        }
        String error = errors.keySet().stream()
                .filter(node -> !usable.contains(node.getId()) && !canAvoid(node, usable, view))
                .findFirst()
                .map(node -> "node " + Names.of(node) + " cannot get the image: "
                        + errors.get(node).orElseThrow())
                .orElse("");
        return Optional.of(
                new Result(usable.size() < destinations.size() && error.isEmpty() ? usable : List.of(), error));
    }

    private void select(View view, List<Node> destinations) {
        String name = ImageName.shortForm(image());
        List<Node> others = destinations.stream()
                .filter(node -> !oldNodes.contains(node.getId()))
                .toList();
        Map<String, Long> replicas = oldTasks.stream()
                .limit(1)
                .flatMap(task -> view.tasks().ofService(task.getServiceId()).stream())
                .filter(VolumeUse::isActive)
                .collect(Collectors.groupingBy(Task::getNodeId, Collectors.counting()));
        selected.addAll(oldNodes);
        others.stream()
                .sorted(Comparator.comparing((Node node) -> replicas.getOrDefault(node.getId(), 0L))
                        .thenComparing(node ->
                                !node.getDescription().getLocalImagesList().contains(name))
                        .thenComparingLong(node -> view.tasks().onNode(node.getId()).stream()
                                .filter(VolumeUse::isActive)
                                .count())
                        .thenComparing(Node::getId))
                .limit(Math.max(oldTasks.size(), others.size() < destinations.size() ? 0 : MIN_NEW_NODES))
                .forEach(node -> selected.add(node.getId()));
    }

    /** Returns the node's error, an empty text for success, or nothing while the node pulls. */
    private Optional<String> pull(Node node, View view, boolean hasChoice) {
        String id = node.getId();
        // dockerd pulls only for a task.
        if (StockEngine.runsOn(node)) {
            return Optional.of("");
        }
        NodeRequest pull = pulls.computeIfAbsent(
                id, any -> NodeRequest.start(broker, id, RegistryAuthInjector.pullRequest(spec.getTask(), view)));
        if (!pull.isDone()) {
            return Optional.empty();
        }
        if (pull.response().isEmpty() && (oldNodes.contains(id) || !hasChoice && hasAttemptsLeft(node))) {
            pulls.remove(id).cancel();
            return Optional.empty();
        }
        String error = pull.response()
                .map(response -> response.getImagePull().getError())
                .orElse("the node or its engine is unavailable");
        if (error.isEmpty()) {
            withImage.add(id);
        }
        return Optional.of(error);
    }

    /** After an election, a node needs some time and several attempts to connect to the new leader. */
    private boolean hasAttemptsLeft(Node node) {
        return node.getStatus().getState() == NodeStatus.State.UNKNOWN
                || attempts.merge(node.getId(), 1, Integer::sum) < MAX_ATTEMPTS;
    }

    /** The scheduler considers spread preferences, data and room before it considers the image. */
    private boolean canAvoid(Node node, List<String> usable, View view) {
        TaskSpec task = spec.getTask();
        boolean fitsAnywhere = task.getPlacement().getMaxReplicas() == 0 && !ReplacementNodes.competesForRoom(spec);
        if (usable.isEmpty() || task.getPlacement().getPreferencesCount() > 0) {
            return false;
        }
        return oldNodes.contains(node.getId())
                ? fitsAnywhere
                        && spec.hasReplicated()
                        && task.getContainer().getMountsCount() == 0
                        && usable.stream().anyMatch(withImage::contains)
                : fitsAnywhere
                        || usable.containsAll(oldNodes)
                                && (!ServiceDefaults.startsFirst(spec.getUpdate(), spec)
                                        || fitsBesideOldTasks(usable, view));
    }

    /** With start-first, a replacement takes any free node before its old task makes room. */
    private boolean fitsBesideOldTasks(List<String> usable, View view) {
        ReplacementNodes check = new ReplacementNodes(view);
        List<Node> nodes =
                usable.stream().flatMap(id -> view.nodes().get(id).stream()).toList();
        long parallelism = spec.hasUpdate() ? spec.getUpdate().getParallelism() : 1;
        return oldTasks.stream()
                .limit(parallelism <= 0 ? oldTasks.size() : parallelism)
                .allMatch(task -> check.reserveAmong(
                                nodes, task.toBuilder().clearNodeId().build(), spec)
                        .isEmpty());
    }

    private String image() {
        return spec.getTask().getContainer().getImage();
    }

    @Override
    public void close() {
        pulls.values().forEach(NodeRequest::cancel);
        pulls.clear();
    }
}
