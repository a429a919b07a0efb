package org.skep.raft.net;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jgroups.Message;
import org.skep.raft.core.RaftLogPosition;

/**
 * A manager's view of its peers. The report is sent as the heartbeat's payload for compatibility: the header's format
 * cannot change, and older versions ignore the payload.
 *
 * @param reachable the node IDs of the sender's reachable peers
 * @param positions the furthest known log position of each manager, including the sender
 */
record PeerReport(Set<String> reachable, Map<String, RaftLogPosition> positions) {

    static final PeerReport NONE = new PeerReport(Set.of(), Map.of());

    private static final int POSITION_FIELDS = 4;

    static PeerReport of(Message heartbeat) {
        Set<String> reachable = new HashSet<>();
        Map<String, RaftLogPosition> positions = new HashMap<>();
        if (heartbeat.hasArray()) {
            String text = new String(
                    heartbeat.getArray(), heartbeat.getOffset(), heartbeat.getLength(), StandardCharsets.UTF_8);
            for (String word : text.split(" ")) {
                // A regular expression would take a twentieth of an idle manager's CPU time.
                String[] fields = word.split(":");
                if (fields.length == POSITION_FIELDS) {
                    positions.put(
                            fields[0],
                            new RaftLogPosition(
                                    Long.parseLong(fields[1]), Long.parseLong(fields[2]), Long.parseLong(fields[3])));
                } else {
                    reachable.add(word);
                }
            }
        }
        return new PeerReport(Set.copyOf(reachable), Map.copyOf(positions));
    }

    /**
     * Encodes the report as space-separated tokens: {@code ID} for each reachable peer, and
     * {@code ID:term:lastTerm:lastIndex} for each position.
     */
    byte[] toBytes() {
        StringJoiner words = new StringJoiner(" ");
        reachable.forEach(words::add);
        positions.forEach((nodeId, position) ->
                words.add(nodeId + ":" + position.term() + ":" + position.lastTerm() + ":" + position.lastIndex()));
        return words.toString().getBytes(StandardCharsets.UTF_8);
    }
}
