package org.skep.agent.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Component;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.extension.PluginResource;

/** Keeps the resources that the managers deliver to this node, in memory only. Thread-safe. */
@Component(service = NodeResourceCache.class)
public final class NodeResourceCache {

    private final NavigableMap<String, PluginResource> resources = new TreeMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private boolean received;

    /** @param onChange called while the cache is locked, so it must not block */
    record Subscription(String prefix, Runnable onChange) {}

    public synchronized void update(AssignmentsMessage message) {
        boolean complete = message.getType() == AssignmentsMessage.Type.COMPLETE;
        List<AssignmentChange> changes = message.getChangesList().stream()
                .filter(change -> change.getAssignment().hasPluginResource())
                .toList();
        if (!complete && changes.isEmpty()) {
            return;
        }
        List<List<PluginResource>> before = subscriptions.stream()
                .map(subscription -> list(subscription.prefix()))
                .toList();
        boolean first = complete && !received;
        if (complete) {
            resources.clear();
            received = true;
        }
        for (AssignmentChange change : changes) {
            PluginResource resource = change.getAssignment().getPluginResource();
            if (change.getAction() == AssignmentChange.AssignmentAction.REMOVE) {
                resources.remove(resource.getId());
            } else {
                resources.put(resource.getId(), resource);
            }
        }
        for (int i = 0; i < subscriptions.size(); i++) {
            Subscription subscription = subscriptions.get(i);
            if (first || !list(subscription.prefix()).equals(before.get(i))) {
                subscription.onChange().run();
            }
        }
    }

    /** Removes all resources, because the node has left its swarm. */
    public void clear() {
        update(AssignmentsMessage.newBuilder()
                .setType(AssignmentsMessage.Type.COMPLETE)
                .build());
    }

    synchronized List<PluginResource> list(String prefix) {
        return resources.tailMap(prefix, true).values().stream()
                .takeWhile(resource -> resource.getId().startsWith(prefix))
                .toList();
    }

    synchronized void subscribe(Subscription subscription) {
        subscriptions.add(subscription);
        if (received) {
            subscription.onChange().run();
        }
    }

    synchronized void unsubscribe(Subscription subscription) {
        subscriptions.remove(subscription);
    }
}
