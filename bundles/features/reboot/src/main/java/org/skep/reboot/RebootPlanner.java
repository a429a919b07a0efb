package org.skep.reboot;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.swarm.NodeQueries;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.reboot.RebootAgent.Question;
import org.skep.rules.placement.DrainPlan;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.View;

/** Selects and orders the nodes of a reboot, and describes the plan. */
record RebootPlanner(View view, Consensus.Status raft, NodeQueries queries) {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Returns the workers first and the leader last, so that the leadership changes only once.
     *
     * @throws SkepException if a node cannot be rebooted
     */
    List<Reboot.Step> steps(List<Node> nodes, boolean onlyIfRequired) throws InterruptedException {
        Map<String, RebootAgent.Request> requests = new HashMap<>();
        for (Node node : nodes) {
            if (node.getStatus().getState() == NodeStatus.State.DOWN) {
                throw refusal(node, "the node is down");
            }
            if (node.getDescription().getBootId().isEmpty()) {
                throw refusal(node, "the node reports no boot ID");
            }
            requests.put(
                    node.getId(), new RebootAgent.Request(onlyIfRequired ? Question.REQUIRED : Question.PRESENT, ""));
        }
        NodeQueries.Responses<RebootAgent.Status> responses = queries.send(RebootAgent.QUERY, requests, QUERY_TIMEOUT);
        for (Node node : nodes) {
            if (responses.errors().containsKey(node.getId())) {
                throw refusal(node, responses.errors().get(node.getId()));
            }
        }
        return nodes.stream()
                .filter(node -> responses.values().get(node.getId()).yes())
                .sorted(Comparator.comparing(RebootPlanner::isManager)
                        .thenComparing(node -> raft.leader().equals(Optional.of(node.getId())))
                        .thenComparing(Names::of, new NaturalOrder()))
                .map(node ->
                        new Reboot.Step(node.getId(), Names.of(node), NodeReadiness.losesQuorum(raft, node.getId())))
                .toList();
    }

    private static SkepException refusal(Node node, String cause) {
        return SkepException.state(
                "CANNOT_REBOOT",
                "cannot reboot node " + Names.of(node) + ": " + cause,
                "see \"doctor " + Names.of(node) + "\", or name only the other nodes");
    }

    List<String> describe(Reboot.Plan plan) {
        boolean locks = view.cluster()
                .filter(cluster -> cluster.getSpec().getEncryptionConfig().getAutoLockManagers())
                .isPresent();
        List<String> lines = new ArrayList<>();
        int number = 0;
        for (Reboot.Step step : plan.steps()) {
            Node node = view.nodes().get(step.nodeId()).orElseThrow();
            lines.add(++number + ". " + step.hostname() + (isManager(node) ? " (manager)" : " (worker)"));
            List<String> notes = new ArrayList<>(new DrainPlan(view, Optional.empty(), node, plan.moveVolumes()).run());
            new NodeReadiness(view, raft, node, Instant.now())
                    .startConditions(/* lasting= */ false)
                    .ifPresent(reason -> notes.add("the reboot cannot begin now: " + reason));
            if (step.losesQuorum()) {
                notes.add("the swarm has no quorum until the node returns");
            }
            Quorum others = Quorum.of(raft, member -> !member.nodeId().equals(step.nodeId()));
            if (!step.losesQuorum() && others.reachable() < Quorum.of(raft).needed()) {
                notes.add("the reboot waits until more of the other managers can be reached");
            }
            if (locks && isManager(node)) {
                notes.add("the manager returns only after you run \"swarm unlock\" on it");
            }
            if (step.nodeId().equals(raft.self())) {
                notes.add("this session ends; run \"node reboot\" on a manager to follow the progress");
            }
            notes.forEach(note -> lines.add("   - " + note));
        }
        return lines;
    }

    private static boolean isManager(Node node) {
        return node.getRole() == NodeRole.NODE_ROLE_MANAGER;
    }
}
