package org.skep.dispatcher.logbroker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.text.DispatcherErrors;
import org.skep.dispatcher.text.TextSanitizer;
import org.skep.dispatcher.text.TimeRange;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.session.LogBroker;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;

/**
 * Routes log messages from nodes to subscribers. Node connections and disconnections are handled on the dispatcher
 * loop.
 */
public final class LogSubscriptions {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Store store;
    private final Loop loop;
    private final Map<String, LogSubscription> active = new ConcurrentHashMap<>();
    /** Includes finished subscriptions that still have messages to deliver. */
    private final Set<LogDelivery> deliveries = ConcurrentHashMap.newKeySet();

    private final Map<String, NodeSession> connected = new HashMap<>();
    private volatile boolean closed;

    public LogSubscriptions(Store store, Loop loop) {
        this.store = store;
        this.loop = loop;
    }

    public LogBroker.Subscription subscribe(
            LogSelector selector,
            LogSubscriptionOptions options,
            Consumer<LogMessage> lines,
            Consumer<String> warnings,
            Consumer<List<String>> end) {
        LogDelivery delivery = new LogDelivery(lines, warnings, end, deliveries::remove);
        deliveries.add(delivery);
        LogSubscription subscription = new LogSubscription(selector, options, delivery, loop::now);
        active.put(subscription.id(), subscription);
        if (closed) {
            end(subscription, "this manager is no longer the leader");
            return () -> {};
        }
        loop.execute(() -> {
            subscription.refresh(store.view(), connected);
            removeIfFinished(subscription);
        });
        scheduleTimeoutCheck(subscription);
        return () -> {
            delivery.abort();
            active.remove(subscription.id());
            loop.execute(() -> subscription.cancel(connected));
        };
    }

    /** Times out silent nodes, so that no subscriber waits forever. */
    private void scheduleTimeoutCheck(LogSubscription subscription) {
        loop.after(POLL_INTERVAL, () -> {
            if (active.containsKey(subscription.id())) {
                subscription.checkTimeouts(store.view());
                removeIfFinished(subscription);
                scheduleTimeoutCheck(subscription);
            }
        });
    }

    public CompletionStage<Void> publish(String nodeId, PublishLogsMessage message) {
        LogSubscription subscription = active.get(message.getSubscriptionId());
        if (subscription == null) {
            return CompletableFuture.failedStage(SkepException.state(
                    ErrorCodes.NOT_FOUND, "log subscription " + message.getSubscriptionId() + " has ended", ""));
        }
        // Each task is checked once, and its lines share one context while they wait for the reader.
        Map<LogContext, LogContext> sanitizedContexts = new HashMap<>();
        List<LogMessage> lines = new ArrayList<>(message.getMessagesCount());
        for (LogMessage line : message.getMessagesList()) {
            if (!TimeRange.PROTOBUF_RANGE.contains(line.getTimestamp())) {
                return CompletableFuture.failedStage(SkepException.user(
                        DispatcherErrors.INVALID_LINE,
                        "node " + nodeId + " sent a log line with an invalid timestamp",
                        ""));
            }
            LogMessage.Builder sanitized = line.toBuilder()
                    .setContext(sanitizedContexts.computeIfAbsent(line.getContext(), TextSanitizer::sanitize));
            for (int i = 0; i < line.getAttrsCount(); i++) {
                sanitized.setAttrs(i, TextSanitizer.sanitize(line.getAttrs(i)));
            }
            lines.add(sanitized.build());
        }
        View view = store.view();
        if (sanitizedContexts.keySet().stream().anyMatch(context -> isFromOtherNode(view, nodeId, context))) {
            return CompletableFuture.failedStage(SkepException.user(
                    DispatcherErrors.NOT_YOUR_TASK, "node " + nodeId + " sent a log line of another node", ""));
        }
        CompletionStage<Void> delivered = subscription.deliver(lines);
        loop.execute(() -> {
            subscription.onMessages(nodeId, message.getMessagesList());
            if (message.getClose()) {
                subscription.done(nodeId, store.view());
                removeIfFinished(subscription);
            }
        });
        return delivered;
    }

    /**
     * Returns whether the log line belongs to a different node. A task's last lines may arrive after the task was
     * deleted; the task's node is then not checked.
     */
    private static boolean isFromOtherNode(View view, String nodeId, LogContext context) {
        return !context.getNodeId().equals(nodeId)
                || view.tasks()
                        .get(context.getTaskId())
                        .filter(task -> !task.getNodeId().equals(nodeId))
                        .isPresent();
    }

    private void removeIfFinished(LogSubscription subscription) {
        if (subscription.finished()) {
            active.remove(subscription.id());
        }
    }

    public void onNodeConnected(NodeSession session) {
        connected.put(session.nodeId(), session);
        refresh(store.view());
    }

    /** Handles the end of this session's subscription stream, unless the node already has a newer session. */
    public void onNodeDisconnected(NodeSession session) {
        if (connected.get(session.nodeId()) == session) {
            onNodeDisconnected(session.nodeId());
        }
    }

    public void onNodeDisconnected(String nodeId) {
        connected.remove(nodeId);
        for (LogSubscription subscription : List.copyOf(active.values())) {
            subscription.onNodeDisconnected(nodeId, store.view());
            removeIfFinished(subscription);
        }
    }

    /** Sends the subscriptions to nodes that have received matching tasks since the last call. */
    public void refresh(View view) {
        for (LogSubscription subscription : List.copyOf(active.values())) {
            subscription.refresh(view, connected);
            removeIfFinished(subscription);
        }
    }

    private void end(LogSubscription subscription, String warning) {
        active.remove(subscription.id());
        subscription.end(warning);
    }

    /** Ends all subscriptions and waits for their deliveries to finish. */
    public void close() throws InterruptedException {
        closed = true;
        List<LogSubscription> remaining = List.copyOf(active.values());
        remaining.forEach(
                subscription -> end(subscription, "this manager is no longer the leader: the logs may be incomplete"));
        long deadline = System.nanoTime() + CLOSE_TIMEOUT_NANOS;
        for (LogDelivery delivery : List.copyOf(deliveries)) {
            delivery.awaitEnd(deadline);
        }
    }
}
