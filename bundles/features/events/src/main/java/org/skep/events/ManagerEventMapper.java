package org.skep.events;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.skep.control.Events.Event;
import org.skep.control.server.node.ManagerStatusFiller;
import org.skep.protocol.Names;
import org.skep.protocol.RaftMemberStatus.Reachability;
import org.skep.store.Consensus;
import org.skep.store.View;

/** Compares successive Raft statuses and creates events for changes in leadership and reachability. Not thread-safe. */
final class ManagerEventMapper {

    private record ManagerState(boolean leader, String reachability) {
        private static final ManagerState ABSENT = new ManagerState(false, lowerCaseName(Reachability.UNKNOWN));
    }

    private Map<String, ManagerState> previousStates;

    ManagerEventMapper(Consensus.Status status) {
        previousStates = states(status);
    }

    List<Event> eventsFor(Consensus.Status status, View view, Instant now) {
        Map<String, ManagerState> next = states(status);
        TreeSet<String> nodeIds = new TreeSet<>(previousStates.keySet());
        nodeIds.addAll(next.keySet());
        List<Event> events = new ArrayList<>();
        for (String nodeId : nodeIds) {
            Map<String, String> attributes = new TreeMap<>();
            ManagerState before = previousStates.getOrDefault(nodeId, ManagerState.ABSENT);
            ManagerState after = next.getOrDefault(nodeId, ManagerState.ABSENT);
            recordIfChanged(attributes, "leader", String.valueOf(before.leader()), String.valueOf(after.leader()));
            recordIfChanged(attributes, "reachability", before.reachability(), after.reachability());
            if (!attributes.isEmpty()) {
                attributes.put("name", view.nodes().get(nodeId).map(Names::of).orElse(nodeId));
                events.add(new Event(now, "node", "update", nodeId, attributes));
            }
        }
        previousStates = next;
        return events;
    }

    private static void recordIfChanged(Map<String, String> attributes, String name, String before, String after) {
        if (!before.equals(after)) {
            attributes.put(name + ".old", before);
            attributes.put(name + ".new", after);
        }
    }

    private static Map<String, ManagerState> states(Consensus.Status status) {
        String leader = status.leader().orElse("");
        Map<String, ManagerState> states = new TreeMap<>();
        for (Consensus.Member member : status.members()) {
            boolean leads = member.nodeId().equals(leader);
            boolean self = member.nodeId().equals(status.self());
            states.put(
                    member.nodeId(),
                    new ManagerState(leads, lowerCaseName(ManagerStatusFiller.reachability(member, leads || self))));
        }
        return states;
    }

    private static String lowerCaseName(Reachability reachability) {
        return reachability.name().toLowerCase(Locale.ROOT);
    }
}
