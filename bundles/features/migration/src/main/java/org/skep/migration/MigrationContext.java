package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.protocol.Node;

/**
 * The two swarms, and the helpers that all steps of a migration use.
 *
 * @param discardAnonymousVolumes see {@link AnonymousVolumeCheck}
 */
record MigrationContext(
        Control control,

        SwarmModeClient swarmMode,
        JournalStore journals,
        Poller poller,
        Session session,
        boolean discardAnonymousVolumes) {

    MigrationJournal journal() {
        return journals.current();
    }

    MigrationPlan plan() {
        return journal().plan();
    }

    Instant now() {
        return poller.clock().instant();
    }

    void progress(String line) {
        session.err().println(line);
        session.err().flush();
    }

    /** Omits a node that was removed from Skep, which is how an administrator declares that its host is lost. */
    NodeEngines engines(MigrationPlan plan) {
        Set<String> existing = control.nodes().list().stream().map(Node::getId).collect(Collectors.toSet());
        Map<String, String> hostnames = new LinkedHashMap<>();
        for (SwarmModeNode node : plan.source().nodes()) {
            if (existing.contains(plan.skepNodeIds().getOrDefault(node.id(), ""))) {
                hostnames.put(plan.skepNodeIds().get(node.id()), node.hostname());
            }
        }
        return new NodeEngines(control, hostnames);
    }

    /** Checks that this node's engine manages the Docker swarm that the journal describes. */
    void requireSameSwarm() throws InterruptedException {
        String clusterId = text(SwarmModeState.requireManager(swarmMode), "Swarm.Cluster.ID");
        if (!clusterId.equals(plan().source().clusterId())) {
            throw SkepException.state(
                    "NOT_SWARM_MODE_MANAGER",
                    "this node's engine is in the Docker swarm " + clusterId + ", but the migration is from "
                            + plan().source().clusterId(),
                    "run the command on a manager of that Docker swarm");
        }
    }

    void setAvailability(Function<SwarmModeNode, String> availability) throws InterruptedException {
        for (SwarmModeNode node : plan().source().nodes()) {
            setAvailability(node, availability.apply(node));
        }
    }

    /** Skips a node that was removed from swarm mode. */
    void setAvailability(SwarmModeNode node, String availability) throws InterruptedException {
        poller.retry("set node " + node.hostname() + " to " + availability, () -> {
            if (swarmMode.find("/nodes/" + node.id()).isPresent()) {
                swarmMode.setAvailability(node.id(), availability);
            }
        });
    }

    /** Pauses the active nodes of swarm mode. Their tasks keep running, and no task moves. */
    void pauseNodes() throws InterruptedException {
        setAvailability(node -> node.isActive() ? "pause" : node.availability());
    }

    void restoreAvailability() throws InterruptedException {
        setAvailability(SwarmModeNode::availability);
    }
}
