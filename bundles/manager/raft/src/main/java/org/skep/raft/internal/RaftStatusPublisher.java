package org.skep.raft.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.core.RaftStatus;
import org.skep.raft.net.HeartbeatProtocol;
import org.skep.store.Consensus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds this manager's {@link Consensus.Status} and publishes changes to listeners. */
final class RaftStatusPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(RaftStatusPublisher.class);

    private final String self;
    private final HeartbeatProtocol peers;
    private final List<Consumer<Consensus.Status>> listeners = new CopyOnWriteArrayList<>();
    private Object lastPublishedSummary;

    RaftStatusPublisher(String self, HeartbeatProtocol peers) {
        this.self = self;
        this.peers = peers;
    }

    /** @param driver null until Raft has started */
    Consensus.Status status(RaftDriver driver) {
        if (driver == null) {
            return new Consensus.Status(self, false, Optional.empty(), 0, 0, 0, List.of());
        }
        RaftStatus raftStatus = driver.status();
        RaftConfiguration configuration = raftStatus.configuration();
        boolean isEstablishedLeader = raftStatus.committedInTerm();
        Map<String, Address> reachablePeers = peers.reachable();
        Map<String, Long> matchIndexes = isEstablishedLeader ? raftStatus.matchIndexes() : Map.of();
        TreeSet<String> nodeIds = new TreeSet<>(reachablePeers.keySet());
        nodeIds.addAll(configuration.voters());
        nodeIds.add(self);
        List<Consensus.Member> members = new ArrayList<>();
        for (String nodeId : nodeIds) {
            boolean reachable = nodeId.equals(self) || reachablePeers.containsKey(nodeId);
            members.add(new Consensus.Member(
                    nodeId,
                    configuration.isVoter(nodeId),
                    reachable,
                    matchIndexes.getOrDefault(nodeId, 0L),
                    reachable || peers.isReachableByOthers(nodeId)));
        }
        // Report this manager as the leader only after this manager has committed an entry in the current term. Report
        // another manager only while that manager is reachable.
        Optional<String> leader = raftStatus
                .leader()
                .filter(nodeId -> isEstablishedLeader || !raftStatus.isLeader() && reachablePeers.containsKey(nodeId));
        return new Consensus.Status(
                self,
                configuration.isVoter(self),
                leader,
                raftStatus.term(),
                raftStatus.commit(),
                raftStatus.commit(),
                members);
    }

    Consensus.Follower follow(Consumer<Consensus.Status> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Notifies the listeners if the status has changed. Must be called from a single thread. */
    void publish(RaftDriver driver) {
        Consensus.Status status = status(driver);
        Object summary = List.of(
                status.leader(),
                status.term(),
                status.members().stream()
                        .map(member -> member.nodeId() + member.voter() + member.reachable())
                        .toList());
        if (Objects.equals(summary, lastPublishedSummary)) {
            return;
        }
        lastPublishedSummary = summary;
        for (Consumer<Consensus.Status> subscriber : listeners) {
            try {
                subscriber.accept(status);
            } catch (RuntimeException | Error e) {
                LOG.error("A Raft status listener failed", e);
            }
        }
    }
}
