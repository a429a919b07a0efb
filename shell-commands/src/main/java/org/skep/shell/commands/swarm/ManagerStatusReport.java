package org.skep.shell.commands.swarm;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.protocol.Node;
import org.skep.protocol.control.Manager;
import org.skep.protocol.control.Managers;

/**
 * The output of {@code swarm status} on a manager.
 *
 * @param localStatus the swarm membership of this node
 * @param managersStatus the Raft status of all managers
 * @param changingRoles nodes whose role is changing; their status message reports the progress
 */
record ManagerStatusReport(SwarmLifecycle.Status localStatus, Managers managersStatus, List<Node> changingRoles) {

    private static final List<Column<Row>> COLUMNS = List.of(
            Column.of("ID", "ID", row -> row.manager().getNodeId() + (row.self() ? " *" : "")),
            Column.of("HOSTNAME", "Hostname", row -> row.manager().getHostname()),
            Column.of("ADDRESS", "Address", row -> row.manager().getAddress()),
            Column.of("STATUS", "Status", row -> state(row.manager())),
            Column.of("LAG", "Lag", row -> lag(row.manager())));
    private static final List<String> NUMBER_WORDS =
            List.of("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine");

    Outcome print() {
        List<String> lines = new ArrayList<>(new KeyValueLayout()
                .field("Cluster ID", localStatus.clusterId())
                .field("Leader", leaderName())
                .field("Term", managersStatus.getTerm())
                .field("Commit index", managersStatus.getCommitIndex())
                .field("Applied index", managersStatus.getAppliedIndex())
                .field("Fault tolerance", describeFaultTolerance())
                .lines());
        lines.add("");
        List<Outcome> parts = new ArrayList<>();
        parts.add(new Outcome.Text(lines));
        parts.add(Outcome.table(COLUMNS, sortedManagers().map(this::toRow).toList(), new ListOptions()));
        if (!changingRoles.isEmpty()) {
            List<String> reasons = new ArrayList<>(List.of(""));
            changingRoles.forEach(node -> reasons.add(node.getDescription().getHostname() + ": "
                    + node.getStatus().getMessage()));
            parts.add(new Outcome.Text(reasons));
        }
        return new Outcome.Several(parts, List.of());
    }

    private Row toRow(Manager manager) {
        return new Row(manager, manager.getNodeId().equals(localStatus.nodeId()));
    }

    private record Row(Manager manager, boolean self) {}

    /**
     * Returns the data for {@code --format}.
     *
     * @param stateDigest the applied index and the digest of this manager's state
     */
    Map<String, Object> tree(Control.Copy stateDigest) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("LocalNodeState", localStatus.state().name().toLowerCase(Locale.ROOT));
        tree.put("ClusterID", localStatus.clusterId());
        tree.put("NodeID", localStatus.nodeId());
        tree.put("AnsweredBy", managersStatus.getAnsweredBy());
        tree.put("Leader", managersStatus.getLeader());
        tree.put("Term", managersStatus.getTerm());
        tree.put("CommitIndex", managersStatus.getCommitIndex());
        tree.put("AppliedIndex", managersStatus.getAppliedIndex());
        tree.put("StateIndex", stateDigest.index());
        tree.put("StateDigest", stateDigest.digest());
        tree.put("LostQuorum", managersStatus.getLostQuorum());
        tree.put("MayFail", managersStatus.getMayFail());
        tree.put("FaultTolerance", describeFaultTolerance());
        tree.put("Managers", sortedManagers().map(ManagerStatusReport::tree).toList());
        tree.put(
                "ChangingRoles",
                changingRoles.stream()
                        .map(node -> Map.of(
                                "NodeID",
                                node.getId(),
                                "Message",
                                node.getStatus().getMessage()))
                        .toList());
        return tree;
    }

    private static Map<String, Object> tree(Manager manager) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("NodeID", manager.getNodeId());
        tree.put("Hostname", manager.getHostname());
        tree.put("Addr", manager.getAddress());
        tree.put("Voter", manager.getVoter());
        tree.put("Leader", manager.getLeader());
        tree.put("Reachable", manager.getReachable());
        tree.put("Lag", manager.getLag());
        return tree;
    }

    private Stream<Manager> sortedManagers() {
        return managersStatus.getManagersList().stream()
                .sorted(Comparator.comparing(Manager::getHostname, new NaturalOrder())
                        .thenComparing(Manager::getNodeId));
    }

    private String leaderName() {
        if (managersStatus.getLeader().isEmpty()) {
            return "none";
        }
        return managersStatus.getManagersList().stream()
                .filter(manager -> manager.getNodeId().equals(managersStatus.getLeader()))
                .map(manager -> manager.getHostname().isEmpty() ? manager.getAddress() : manager.getHostname())
                .findFirst()
                .orElse(managersStatus.getLeader());
    }

    /** Describes how many managers may fail, or how to recover if quorum is lost. */
    private String describeFaultTolerance() {
        List<Manager> voters = managersStatus.getManagersList().stream()
                .filter(Manager::getVoter)
                .toList();
        if (managersStatus.getLostQuorum()) {
            long reachable = voters.stream().filter(Manager::getReachable).count();
            return "quorum is lost: " + reachable + " of " + voters.size() + " managers "
                    + (reachable == 1 ? "is" : "are")
                    + " reachable. Restore the others; if they are permanently lost, run"
                    + " 'swarm init --force-new-cluster' on this node";
        }
        String tolerance = spellOut(managersStatus.getMayFail()) + " more manager"
                + (managersStatus.getMayFail() > 1 ? "s" : "") + " may fail";
        return managersStatus.getMayFail() > 0 ? tolerance : "no manager may fail";
    }

    private static String spellOut(int number) {
        return number < NUMBER_WORDS.size() ? NUMBER_WORDS.get(number) : String.valueOf(number);
    }

    private static String state(Manager manager) {
        if (manager.getLeader()) {
            return "Leader";
        }
        String reachability = manager.getReachable() ? "Reachable" : "Unreachable";
        return manager.getVoter() ? reachability : reachability + " (joining)";
    }

    private static String lag(Manager manager) {
        return manager.getLag() < 0 ? "unknown" : String.valueOf(manager.getLag());
    }
}
