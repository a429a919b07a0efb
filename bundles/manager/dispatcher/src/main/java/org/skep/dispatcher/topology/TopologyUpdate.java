package org.skep.dispatcher.topology;

import java.util.Set;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentChange.AssignmentAction;

/**
 * The topology entry of one node, service or task. The entry is built once and shared by all nodes that receive the
 * entry.
 *
 * @param networks the IDs of the networks whose nodes receive the entry, and any group from {@link IngressPeers}
 * @param removal the change that removes the entry from a node
 */
record TopologyUpdate(String id, Set<String> networks, AssignmentChange update, AssignmentChange removal) {

    TopologyUpdate {
        networks = Set.copyOf(networks);
    }

    /** @param idOnly the same object with only its ID set */
    static TopologyUpdate of(String id, Set<String> networks, Assignment.Builder object, Assignment.Builder idOnly) {
        return new TopologyUpdate(
                id, networks, change(AssignmentAction.UPDATE, object), change(AssignmentAction.REMOVE, idOnly));
    }

    private static AssignmentChange change(AssignmentAction action, Assignment.Builder assignment) {
        return AssignmentChange.newBuilder()
                .setAction(action)
                .setAssignment(assignment)
                .build();
    }

    boolean affects(Set<String> networkIds) {
        for (String network : networks) {
            if (networkIds.contains(network)) {
                return true;
            }
        }
        return false;
    }
}
