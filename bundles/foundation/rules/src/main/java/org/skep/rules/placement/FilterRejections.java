package org.skep.rules.placement;

import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.skep.protocol.TaskStatus.Reason;

/** Counts the nodes that each filter rejects, to explain why a task is pending. */
public final class FilterRejections {

    /** The maximum number of distinct causes shown per filter. The nodes of a swarm usually report the same cause. */
    private static final int MAX_CAUSES = 2;

    private final Map<NodeFilter, Integer> counts = new EnumMap<>(NodeFilter.class);
    private final Map<NodeFilter, Set<String>> causes = new EnumMap<>(NodeFilter.class);
    private final TaskRequirements requirements;

    public FilterRejections(Collection<PlacementNode> nodes, TaskRequirements requirements) {
        this.requirements = requirements;
        for (PlacementNode node : nodes) {
            NodeFilter.findRejecting(node, requirements).ifPresent(filter -> {
                counts.merge(filter, 1, Integer::sum);
                Set<String> filterCauses = causes.computeIfAbsent(filter, key -> new TreeSet<>());
                if (filterCauses.size() < MAX_CAUSES) {
                    filter.cause(node, requirements).ifPresent(filterCauses::add);
                }
            });
        }
    }

    /** Returns one line, with the most frequent reason first. */
    public String explain() {
        if (counts.isEmpty()) {
            return "no suitable node";
        }
        return counts.entrySet().stream()
                .sorted(Map.Entry.<NodeFilter, Integer>comparingByValue(Comparator.reverseOrder()))
                .map(entry -> entry.getKey().explain(requirements, formatCount(entry.getValue()))
                        + formatCauses(entry.getKey()))
                .collect(Collectors.joining("; ", "no suitable node (", ")"));
    }

    public PendingReason reason() {
        String cause = counts.keySet().stream()
                .filter(filter -> filter != NodeFilter.READY)
                .map(filter -> filter.explain(requirements, "") + formatCauses(filter))
                .collect(Collectors.joining("; "));
        Reason code = counts.containsKey(NodeFilter.READY) ? Reason.NODES_UNAVAILABLE : Reason.REASON_NONE;
        return new PendingReason(explain(), code, "no suitable node: " + cause);
    }

    private String formatCauses(NodeFilter filter) {
        Set<String> filterCauses = causes.get(filter);
        return filterCauses.isEmpty() ? "" : ": " + String.join(", or ", filterCauses);
    }

    private static String formatCount(int nodes) {
        return nodes == 1 ? "1 node" : nodes + " nodes";
    }
}
