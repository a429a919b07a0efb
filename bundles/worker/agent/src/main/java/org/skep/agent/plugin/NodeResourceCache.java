package org.skep.agent.plugin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.extension.PluginResource;

/** Keeps the resources that the managers deliver to this node, in memory only. Thread-safe. */
@Component(service = NodeResourceCache.class)
public final class NodeResourceCache {

    private final Map<String, PluginResource> resources = new HashMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private boolean received;

    /** Collects the IDs of the changed resources that start with a prefix. */
    static final class Subscription {
        private final String prefix;
        private final Runnable onChange;
        private final Set<String> changedIds = new HashSet<>();

        /** @param onChange called while the cache is locked, so it must not block */
        Subscription(String prefix, Runnable onChange) {
            this.prefix = prefix;
            this.onChange = onChange;
        }

        private void report(Collection<String> ids, boolean evenIfNone) {
            List<String> matching =
                    ids.stream().filter(id -> id.startsWith(prefix)).toList();
            changedIds.addAll(matching);
            if (evenIfNone || !matching.isEmpty()) {
                onChange.run();
            }
        }
    }

    public synchronized void update(AssignmentsMessage message) {
        boolean complete = message.getType() == AssignmentsMessage.Type.COMPLETE;
        Set<String> missing = complete ? new HashSet<>(resources.keySet()) : new HashSet<>();
        List<String> changed = new ArrayList<>();
        for (AssignmentChange change : message.getChangesList()) {
            if (change.getAssignment().hasPluginResource()) {
                PluginResource resource = change.getAssignment().getPluginResource();
                missing.remove(resource.getId());
                if (change.getAction() == AssignmentChange.AssignmentAction.REMOVE
                        ? resources.remove(resource.getId()) != null
                        : !resource.equals(resources.put(resource.getId(), resource))) {
                    changed.add(resource.getId());
                }
            }
        }
        missing.forEach(resources::remove);
        changed.addAll(missing);
        boolean first = complete && !received;
        received |= complete;
        subscriptions.forEach(subscription -> subscription.report(changed, first));
    }

    /** Removes all resources, because the node has left its swarm. New watches wait for the next swarm. */
    public synchronized void clear() {
        update(AssignmentsMessage.newBuilder()
                .setType(AssignmentsMessage.Type.COMPLETE)
                .build());
        received = false;
    }

    /** Returns the resources that have changed since the previous call, by ID; empty for a removed resource. */
    synchronized Map<String, Optional<PluginResource>> takeChanges(Subscription subscription) {
        Map<String, Optional<PluginResource>> changes = new HashMap<>();
        subscription.changedIds.forEach(id -> changes.put(id, Optional.ofNullable(resources.get(id))));
        subscription.changedIds.clear();
        return changes;
    }

    synchronized void subscribe(Subscription subscription) {
        subscriptions.add(subscription);
        subscription.report(resources.keySet(), received);
    }

    synchronized void unsubscribe(Subscription subscription) {
        subscriptions.remove(subscription);
    }
}
