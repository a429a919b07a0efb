package org.skep.dispatcher.logbroker;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.skep.dispatcher.session.NodeSession;
import org.skep.protocol.Ids;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RemovedLogs;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.store.View;

/**
 * One log subscription and the nodes that publish logs for the subscription. With {@code follow}, the subscription
 * lasts as long as the selected objects can produce logs. Otherwise the subscription ends when every node has finished.
 */
final class LogSubscription {

    /** Without {@code follow}, how long a node may send nothing before it counts as done. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    /** With {@code follow}, how long to wait for a node's last messages after the selected objects have ended. */
    private static final Duration FINAL_MESSAGES_TIMEOUT = Duration.ofSeconds(2);

    private static final String NOT_CONNECTED = "is not connected";

    /** Long enough for a node to reconnect to another manager. */
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final String id = Ids.random();
    private final LogSelector selector;
    private final LogSubscriptionOptions options;
    private final LogDelivery delivery;
    private final Supplier<Instant> clock;

    /** The time of each subscribed, connected node's last activity: receiving the subscription or sending messages. */
    private final Map<String, Instant> lastActivityByNode = new HashMap<>();
    /** The IDs of the nodes that have sent all their logs, disconnected or timed out. */
    private final Set<String> done = new HashSet<>();
    /** Nodes that count as done because they timed out. These nodes must still be told to close the subscription. */
    private final Set<String> timedOutNodes = new HashSet<>();
    /** The timestamp of each node's newest message, by that node's clock. */
    private final Map<String, Instant> newestTimestampByNode = new HashMap<>();

    private final Map<String, Instant> disconnectedSince = new LinkedHashMap<>();
    private final Set<String> warnedNodes = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * The nodes that have no selected task, were subscribed only for their archive, and have sent no lines. Such a node
     * may disconnect without a warning.
     */
    private final Set<String> archiveOnlyNodes = new HashSet<>();

    private boolean archivesRequested;
    private boolean finished;

    LogSubscription(
            LogSelector selector, LogSubscriptionOptions options, LogDelivery delivery, Supplier<Instant> clock) {
        this.selector = selector;
        this.options = options;
        this.delivery = delivery;
        this.clock = clock;
    }

    String id() {
        return id;
    }

    boolean finished() {
        return finished;
    }

    CompletionStage<Void> deliver(List<LogMessage> lines) {
        return delivery.deliver(lines);
    }

    void onMessages(String nodeId, List<LogMessage> lines) {
        lastActivityByNode.computeIfPresent(nodeId, (node, before) -> clock.get());
        if (!lines.isEmpty()) {
            archiveOnlyNodes.remove(nodeId);
        }
        lines.stream()
                .map(line -> Times.instant(line.getTimestamp()))
                .max(Comparator.naturalOrder())
                .ifPresent(newest ->
                        newestTimestampByNode.merge(nodeId, newest, (one, other) -> one.isAfter(other) ? one : other));
    }

    /** Sends the subscription to each selected node that has not received it yet. */
    void refresh(View view, Map<String, NodeSession> connected) {
        if (finished) {
            return;
        }
        Set<String> nodes = lastActivityByNode.isEmpty() || options.getFollow()
                ? selectedNodes(view)
                : Set.copyOf(disconnectedSince.keySet());
        for (String node : nodes) {
            archiveOnlyNodes.remove(node);
            NodeSession session = connected.get(node);
            if (session == null) {
                disconnectedSince.putIfAbsent(node, clock.get());
            } else if (!lastActivityByNode.containsKey(node) && (options.getFollow() || !done.contains(node))) {
                sendSubscription(session);
            }
        }
        requestArchives(connected);
        endIfDone(view);
    }

    /** Subscribes all connected nodes once, because the store does not record which nodes ran a service's old tasks. */
    private void requestArchives(Map<String, NodeSession> connected) {
        if (archivesRequested || !options.getIncludeArchive() || selector.getServiceIdsCount() == 0) {
            return;
        }
        archivesRequested = true;
        connected.forEach((node, session) -> {
            if (!lastActivityByNode.containsKey(node)) {
                archiveOnlyNodes.add(node);
                sendSubscription(session);
            }
        });
    }

    private void sendSubscription(NodeSession session) {
        warnedNodes.remove(session.nodeId());
        LogSubscriptionOptions.Builder nodeOptions = options.toBuilder();
        Instant disconnectedAt = disconnectedSince.remove(session.nodeId());
        if (disconnectedAt != null && done.remove(session.nodeId())) {
            // The node has reconnected: resume after its last message, so that nothing is repeated or lost.
            Instant last = newestTimestampByNode.getOrDefault(session.nodeId(), disconnectedAt);
            nodeOptions.setTail(0).setSince(Times.timestamp(last.plusNanos(1)));
        }
        lastActivityByNode.put(session.nodeId(), clock.get());
        SubscriptionMessage message = SubscriptionMessage.newBuilder()
                .setId(id)
                .setSelector(selector)
                .setOptions(nodeOptions)
                .build();
        session.sendSubscription(message);
    }

    private Set<String> selectedNodes(View view) {
        Set<String> nodes = new LinkedHashSet<>(selector.getNodeIdsList());
        if (RemovedLogs.areSelectedBy(selector)) {
            view.nodes().all().forEach(node -> nodes.add(node.getId()));
        } else if (archivesRequested) {
            // A node that sent only archived lines has no task, but must be subscribed again when it reconnects.
            nodes.addAll(disconnectedSince.keySet());
        }
        selector.getServiceIdsList()
                .forEach(service -> view.tasks().allOfService(service).forEach(task -> addNode(nodes, task)));
        selector.getTaskIdsList().forEach(task -> view.tasks().get(task).ifPresent(found -> addNode(nodes, found)));
        return nodes;
    }

    /** Only a task that was assigned to a node can have logs. */
    private static void addNode(Set<String> nodes, Task task) {
        if (!task.getNodeId().isEmpty() && task.getStatus().getState().getNumber() >= TaskState.ASSIGNED_VALUE) {
            nodes.add(task.getNodeId());
        }
    }

    void done(String nodeId, View view) {
        if (lastActivityByNode.containsKey(nodeId)) {
            done.add(nodeId);
            endIfDone(view);
        }
    }

    void onNodeDisconnected(String nodeId, View view) {
        if (lastActivityByNode.remove(nodeId) == null) {
            return;
        }
        if (archiveOnlyNodes.remove(nodeId)) {
            endIfDone(view);
            return;
        }
        disconnectedSince.put(nodeId, clock.get());
        if (!done.add(nodeId) || options.getFollow()) {
            endIfDone(view);
            return;
        }
        warn(nodeId, view, "disconnected before it sent all logs");
        endIfDone(view);
    }

    /**
     * Stops waiting for nodes that send nothing. With {@code follow}, nodes time out only after the selected services
     * and tasks have ended.
     */
    void checkTimeouts(View view) {
        if (options.getFollow()) {
            disconnectedSince.forEach((node, since) -> {
                if (!since.plus(RECONNECT_TIMEOUT).isAfter(clock.get()) && warnedNodes.add(node)) {
                    delivery.warn(warning(node, view, NOT_CONNECTED));
                }
            });
        }
        if (delivery.isBusy() || options.getFollow() && mayProduceMoreLogs(view)) {
            return;
        }
        Instant idleCutoff = clock.get().minus(options.getFollow() ? FINAL_MESSAGES_TIMEOUT : RESPONSE_TIMEOUT);
        lastActivityByNode.forEach((node, last) -> {
            if (!last.isAfter(idleCutoff) && done.add(node)) {
                timedOutNodes.add(node);
                if (!options.getFollow()) {
                    warn(node, view, "did not respond within " + RESPONSE_TIMEOUT.toSeconds() + " s");
                }
            }
        });
        endIfDone(view);
    }

    private void endIfDone(View view) {
        if (finished
                || !done.containsAll(lastActivityByNode.keySet())
                || options.getFollow() && mayProduceMoreLogs(view)
                || disconnectedSince.keySet().stream().anyMatch(node -> mayReconnect(node, view))) {
            return;
        }
        for (String node : disconnectedSince.keySet()) {
            if (!done.contains(node) && !warnedNodes.contains(node)) {
                warn(node, view, NOT_CONNECTED);
            }
        }
        finished = true;
        delivery.end(warnings);
    }

    private boolean mayReconnect(String nodeId, View view) {
        return !done.contains(nodeId)
                && disconnectedSince.get(nodeId).plus(RECONNECT_TIMEOUT).isAfter(clock.get())
                && view.nodes()
                        .get(nodeId)
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                        .isPresent();
    }

    private boolean mayProduceMoreLogs(View view) {
        return !selector.getNodeIdsList().isEmpty()
                || selector.getServiceIdsList().stream()
                        .anyMatch(service -> view.services().get(service).isPresent())
                || selector.getTaskIdsList().stream()
                        .flatMap(task -> view.tasks().get(task).stream())
                        .anyMatch(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE);
    }

    private void warn(String nodeId, View view, String problem) {
        warnings.add(warning(nodeId, view, problem));
    }

    private static String warning(String nodeId, View view, String problem) {
        String host = view.nodes()
                .get(nodeId)
                .map(node -> node.getDescription().getHostname())
                .orElse("");
        return "node " + (host.isEmpty() ? nodeId : host + " (" + nodeId + ")") + " " + problem;
    }

    void cancel(Map<String, NodeSession> connected) {
        finished = true;
        SubscriptionMessage message =
                SubscriptionMessage.newBuilder().setId(id).setClose(true).build();
        for (String node : lastActivityByNode.keySet()) {
            NodeSession session = connected.get(node);
            if (session != null && (!done.contains(node) || timedOutNodes.contains(node))) {
                session.sendSubscription(message);
            }
        }
    }

    /** Ends the subscription without waiting for nodes. Called from another thread, after the loop has stopped. */
    void end(String warning) {
        finished = true;
        delivery.end(List.of(warning));
    }
}
