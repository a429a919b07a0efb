package org.skep.control.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.control.testing.FakeConsensus;
import org.skep.protocol.Cluster;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RaftMemberStatus.Reachability;
import org.skep.store.Consensus.Member;
import org.skep.store.ManagerContent;

class RoleChangeValidatorTest {

    private static final String ALPHA = ManagerFixture.NODE_ID;
    private static final String BETA = "b".repeat(25);
    private static final String GAMMA = "g".repeat(25);

    private final ManagerFixture manager = ManagerFixture.leading();
    private final FakeConsensus consensus = new FakeConsensus(ALPHA);
    private final List<ManagerContent> contents = new ArrayList<>();
    private final NodeOperations nodes = new NodeOperations(manager.access, Clock.systemUTC(), () -> contents);

    @BeforeEach
    void threeManagers() {
        manager.access.bindConsensus(consensus);
        manager.givenNode(ALPHA, "alpha");
        manager.givenNode(BETA, "beta");
        manager.givenNode(GAMMA, "gamma");
        consensus.with(BETA, true, true).with(GAMMA, true, true);
    }

    private Node requestRole(String reference, NodeRole role) {
        Node node = nodes.get(reference);
        return nodes.update(
                node.getId(),
                node.getMeta().getVersion().getIndex(),
                node.getSpec().toBuilder().setDesiredRole(role).build());
    }

    private Node demote(String reference) {
        return requestRole(reference, NodeRole.NODE_ROLE_WORKER);
    }

    private Node promote(String reference) {
        return requestRole(reference, NodeRole.NODE_ROLE_MANAGER);
    }

    private void reachable(boolean beta, boolean gamma) {
        consensus.members(
                new Member(ALPHA, true, true, 9), new Member(BETA, true, beta, 9), new Member(GAMMA, true, gamma, 9));
    }

    private void given(String id, NodeStatus.State state) {
        manager.store.write(tx -> tx.update(tx.nodes().get(id).orElseThrow().toBuilder()
                .setStatus(NodeStatus.newBuilder().setState(state))
                .build()));
    }

    @Test
    void reportsRoleChangeProgress() {
        assertThat(nodes.get("gamma").getStatus().getMessage()).isEmpty();
        consensus.members(
                new Member(ALPHA, true, true, 9), new Member(BETA, true, true, 9), new Member(GAMMA, false, true, 9));
        assertThat(nodes.get("gamma").getStatus().getMessage()).contains("catching up");

        nodes.bindObstacles(id -> Optional.of("cannot be given a vote yet"));
        assertThat(nodes.get("gamma").getStatus().getMessage()).isEqualTo("cannot be given a vote yet");
        assertThat(nodes.get("beta").getStatus().getMessage()).isEmpty();
    }

    @Test
    void aNodeOfAnOlderVersionStaysAWorker() {
        demote("gamma");
        manager.store.write(tx ->
                tx.create(Cluster.newBuilder().setId("c").setFeatureLevel(1).build()));

        assertRefused("OLDER_VERSION", "node gamma runs an older version of Skep", () -> promote("gamma"));

        // The node has just joined and has not reported its version yet.
        manager.store.write(tx -> tx.update(tx.nodes().get(GAMMA).orElseThrow().toBuilder()
                .clearDescription()
                .build()));
        assertThat(promote(GAMMA).getSpec().getDesiredRole()).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
    }

    @Test
    void rejectsDemotionOfLastManager() {
        demote("gamma");
        demote("beta");

        assertRefused("LAST_MANAGER", "node alpha is the last manager", () -> demote("alpha"));
        assertThat(nodes.get("beta").getSpec().getDesiredRole()).isEqualTo(NodeRole.NODE_ROLE_WORKER);
    }

    /** A promoted node does not count as a manager until it is a voter. */
    @Test
    void rejectsDemotionOfLastVoter() {
        consensus.members(
                new Member(ALPHA, true, true, 9), new Member(BETA, false, true, 9), new Member(GAMMA, false, true, 9));

        assertRefused("LAST_MANAGER", "node alpha is the last manager", () -> demote("alpha"));
    }

    @Test
    void rejectsDemotionThatLosesQuorum() {
        reachable(true, false);

        assertRefused(
                "QUORUM_LOSS",
                "node beta cannot be demoted: of the 2 managers left, 1 can be reached and 2 are needed",
                () -> demote("beta"));
        assertRefused("QUORUM_LOSS", "node alpha", () -> demote("alpha"));
        demote("gamma");
    }

    @Test
    void excludesManagersBeingDemotedFromQuorum() {
        reachable(true, false);
        demote("gamma");

        demote("beta");
    }

    private void givenImageOn(String... holders) {
        contents.add((nodeId, remaining) ->
                List.of(holders).contains(nodeId) && Collections.disjoint(remaining, List.of(holders))
                        ? List.of("image app")
                        : List.of());
    }

    @Test
    void demotionOfTheLastCopyRequiresForce() {
        givenImageOn(BETA, GAMMA);
        demote("gamma");

        assertRefused("LAST_COPY", "no other reachable manager has image app", () -> demote("beta"));

        Node beta = nodes.get("beta");
        assertThat(beta.getSpec().getDesiredRole()).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
        Node forced = nodes.update(
                BETA,
                beta.getMeta().getVersion().getIndex(),
                beta.getSpec().toBuilder()
                        .setDesiredRole(NodeRole.NODE_ROLE_WORKER)
                        .build(),
                true);
        assertThat(forced.getSpec().getDesiredRole()).isEqualTo(NodeRole.NODE_ROLE_WORKER);
    }

    @Test
    void copyOnAManagerThatCannotVoteDoesNotCount() {
        givenImageOn(BETA, GAMMA);
        consensus.members(
                new Member(ALPHA, true, true, 9), new Member(BETA, true, true, 9), new Member(GAMMA, false, true, 9));

        assertRefused("LAST_COPY", "image app", () -> demote("beta"));
    }

    @Test
    void reportsQuorumLossBeforeTheLastCopy() {
        givenImageOn(BETA);
        reachable(true, false);

        assertRefused("QUORUM_LOSS", "node beta", () -> demote("beta"));
    }

    @Test
    void rejectsDemotionIfACountedManagerIsDemotedMeanwhile() {
        contents.add((nodeId, remaining) -> {
            if (nodeId.equals(BETA)) {
                demote("gamma");
            }
            return List.of();
        });

        assertThatThrownBy(() -> demote("beta")).hasMessageContaining("out of sequence");
    }

    @Test
    void allowsDemotionOfNonMember() {
        reachable(true, false);
        manager.givenNode("x".repeat(25), "delta");

        demote("delta");
    }

    @Test
    void allowsRequestForCurrentRole() {
        Node before = nodes.get("beta");

        assertThat(promote("beta").getSpec()).isEqualTo(before.getSpec());
        demote("beta");
        demote("beta");
    }

    @Test
    void aNodeThatIsDownIsNotPromoted() {
        demote("beta");
        given(BETA, NodeStatus.State.DOWN);
        assertRefused("NODE_DOWN", "node beta is down", () -> promote("beta"));
        given(BETA, NodeStatus.State.UNKNOWN);

        assertThat(promote("beta").getSpec().getDesiredRole()).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
    }

    @Test
    void managerStatusReflectsLeadersView() {
        consensus
                .members(
                        new Member(ALPHA, true, true, 9),
                        new Member(BETA, true, false, 9),
                        new Member(GAMMA, false, true, 9))
                .withLeader(Optional.of(ALPHA));
        manager.store.write(tx -> {
            Node.Builder former =
                    tx.nodes().get(GAMMA).orElseThrow().toBuilder().setId("former");
            former.clearMeta().getManagerStatusBuilder().setAddr("10.0.0.9:2377");
            tx.create(former.build());
            Node beta = tx.nodes().get(BETA).orElseThrow();
            tx.update(beta.toBuilder()
                    .setManagerStatus(ManagerStatus.newBuilder().setAddr("10.0.0.2:2377"))
                    .build());
        });

        assertThat(nodes.get("alpha").getManagerStatus().getLeader()).isTrue();
        assertThat(nodes.get("alpha").getManagerStatus().getReachability()).isEqualTo(Reachability.REACHABLE);
        assertThat(nodes.get("beta").getManagerStatus())
                .isEqualTo(ManagerStatus.newBuilder()
                        .setAddr("10.0.0.2:2377")
                        .setReachability(Reachability.UNREACHABLE)
                        .build());
        assertThat(nodes.get(GAMMA).getManagerStatus().getReachability()).isEqualTo(Reachability.UNKNOWN);
        assertThat(nodes.get("former").hasManagerStatus()).isFalse();
        assertThat(nodes.list())
                .filteredOn(node -> node.getId().equals(ALPHA))
                .allMatch(node -> node.getManagerStatus().getLeader());
        assertThat(manager.store.view().nodes().get(ALPHA).orElseThrow().hasManagerStatus())
                .isFalse();
    }
}
