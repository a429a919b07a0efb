package org.skep.dispatcher.assignment;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentChange.AssignmentAction;
import org.skep.protocol.extension.PluginResource;
import org.skep.store.Change;
import org.skep.store.View;

/** Tracks the resources of plug-ins that were sent to one node. */
public final class DeliveredResources {

    /** A node that is too old, or that runs dockerd, cannot use the resources, which may contain secrets. */
    private final boolean supported;

    private final Set<String> sentIds = new HashSet<>();

    DeliveredResources(boolean supported) {
        this.supported = supported;
    }

    /** @param object any object of the store, or null */
    public static boolean isDelivered(Message object) {
        return object instanceof PluginResource resource && resource.getDelivered();
    }

    List<AssignmentChange> complete(View view) {
        sentIds.clear();
        List<AssignmentChange> changes = new ArrayList<>();
        for (PluginResource resource : view.pluginResources().all()) {
            if (supported && resource.getDelivered()) {
                sentIds.add(resource.getId());
                changes.add(assignment(AssignmentAction.UPDATE, resource));
            }
        }
        return changes;
    }

    boolean wasSent(String id) {
        return sentIds.contains(id);
    }

    /** Returns the assignment for a changed resource; empty if the change does not affect the node. */
    Optional<AssignmentChange> update(Change change) {
        if (supported && isDelivered(change.after())) {
            sentIds.add(change.id());
            return Optional.of(assignment(AssignmentAction.UPDATE, (PluginResource) change.after()));
        }
        return sentIds.remove(change.id())
                ? Optional.of(assignment(
                        AssignmentAction.REMOVE,
                        PluginResource.newBuilder().setId(change.id()).build()))
                : Optional.empty();
    }

    private static AssignmentChange assignment(AssignmentAction action, PluginResource resource) {
        return AssignmentChange.newBuilder()
                .setAction(action)
                .setAssignment(Assignment.newBuilder().setPluginResource(resource))
                .build();
    }
}
