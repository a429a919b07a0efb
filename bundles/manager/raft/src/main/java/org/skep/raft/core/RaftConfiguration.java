package org.skep.raft.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.skep.store.Quorum;

/**
 * The voting members of the Raft cluster. Each configuration entry lists all voters. Other managers are learners
 * (non-voters).
 *
 * @param generation the ID of the Raft cluster, as the text of a {@code Generation}. Membership changes keep the ID, and
 *     force-new-cluster replaces it. Empty on a manager that has no configuration yet.
 * @param voters sorted node IDs
 */
public record RaftConfiguration(String generation, List<String> voters) {

    public static final RaftConfiguration NONE = new RaftConfiguration("", List.of());

    public RaftConfiguration {
        voters = voters.stream().sorted().toList();
    }

    public boolean isVoter(String nodeId) {
        return voters.contains(nodeId);
    }

    /** Returns whether these nodes form a quorum. Non-voters do not count. */
    boolean isMajority(Collection<String> nodeIds) {
        int count = 0;
        for (String voter : voters) {
            count += nodeIds.contains(voter) ? 1 : 0;
        }
        return new Quorum(voters.size(), count).holds();
    }

    int majority() {
        return new Quorum(voters.size(), 0).needed();
    }

    RaftConfiguration with(String nodeId) {
        List<String> extended = new ArrayList<>(voters);
        extended.add(nodeId);
        return new RaftConfiguration(generation, extended);
    }

    RaftConfiguration without(String nodeId) {
        return new RaftConfiguration(
                generation,
                voters.stream().filter(voter -> !voter.equals(nodeId)).toList());
    }

    /** Serializes the generation and the voters, separated by spaces. */
    public String text() {
        return generation + " " + String.join(" ", voters);
    }

    public static RaftConfiguration parse(String text) {
        List<String> words = List.of(text.split(" ", -1));
        return new RaftConfiguration(
                words.get(0),
                words.subList(1, words.size()).stream()
                        .filter(word -> !word.isEmpty())
                        .toList());
    }
}
