package org.skep.plugin.host;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.swarm.Topic;
import org.skep.protocol.Cluster;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.store.Change;
import org.skep.store.Changes;
import org.skep.store.Kind;
import org.skep.store.Store;

/** Selects the store's changes that belong to the topics of a plug-in. */
record TopicFilter(String owner, Set<Topic> topics) {

    TopicFilter {
        topics = Set.copyOf(topics);
    }

    /**
     * Calls the listener on the apply thread: at once, after each matching change, and when the swarm is created or its
     * restore mode changes.
     */
    Store.Watch watch(Store store, Consumer<Changes> listener) {
        Set<Kind> kinds = EnumSet.of(Kind.CLUSTER);
        topics.forEach(topic -> kinds.add(kind(topic)));
        return store.watch(kinds, changes -> {
            if (changes.changes().isEmpty() || changes.changes().stream().anyMatch(this::matches)) {
                listener.accept(changes);
            }
        });
    }

    private static Kind kind(Topic topic) {
        return switch (topic) {
            case SERVICES -> Kind.SERVICE;
            case TASKS -> Kind.TASK;
            case NODES -> Kind.NODE;
            case VOLUMES -> Kind.VOLUME;
            case SECRETS -> Kind.SECRET;
            case STACKS -> Kind.REVISION;
            case RESOURCES -> Kind.PLUGIN_RESOURCE;
        };
    }

    private boolean matches(Change change) {
        if (change.before() instanceof Cluster before && change.after() instanceof Cluster after) {
            return before.getRestoreMode() != after.getRestoreMode();
        }
        if ((change.deleted() ? change.before() : change.after()) instanceof PluginResource resource) {
            return resource.getOwner().equals(owner) && !PluginResources.isEvents(resource);
        }
        return true;
    }
}
