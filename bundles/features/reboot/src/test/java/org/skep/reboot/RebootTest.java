package org.skep.reboot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.store.Consensus.Member;

class RebootTest {

    private final RebootFixture swarm = new RebootFixture();

    @BeforeEach
    void runServicesOnWorker() throws InterruptedException {
        swarm.join("w1");
        swarm.create("web", 1, UpdateOrder.START_FIRST, "");
        swarm.create("db", 1, UpdateOrder.STOP_FIRST, "data");
        swarm.create("shared", 2, UpdateOrder.STOP_FIRST, "cache");
        Stream.of("m1", "m2", "m3").forEach(swarm::join);
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private void setState(String node, NodeStatus.State state) {
        swarm.changeNode(node, changed -> changed.getStatusBuilder().setState(state));
    }

    private void boot(String node) {
        swarm.changeNode(node, changed -> changed.getDescriptionBuilder().setBootId("second"));
        setState(node, NodeStatus.State.READY);
    }

    private void setManagerReachable(boolean reachable) {
        swarm.consensus.members(
                new Member("m1", true, true, 10),
                new Member("m2", true, true, 10),
                new Member("m3", true, reachable, 10));
    }

    private void assertActive(String node) {
        assertThat(swarm.node(node).getSpec())
                .isEqualTo(NodeSpec.newBuilder()
                        .setMembership(NodeSpec.Membership.ACCEPTED)
                        .build());
    }

    @Test
    void planNamesTheOrderAndTheInterruptions() throws InterruptedException {
        assertThat(swarm.start("m1", "m3", "m2", "w1"))
                .containsExactly(
                        "1. w1 (worker)",
                        "   - service db stops on the node, and waits there with its volume",
                        "   - service shared stops on the node, and waits there with its volume",
                        "2. m2 (manager)",
                        "3. m3 (manager)",
                        "4. m1 (manager)",
                        "   - this session ends; run \"node reboot\" on a manager to follow the progress");
    }

    @Test
    void tasksWithDataStopLastAndWaitForTheirNode() throws InterruptedException {
        swarm.start("w1", "m2");
        for (int second = 0; second < 30; second++) {
            swarm.advance(1);
            assertThat(swarm.runningOn("web")).isNotEmpty();
            assertThat(swarm.runningOn("db").isEmpty() && swarm.runningOn("web").contains("w1"))
                    .isFalse();
        }
        assertThat(swarm.orders()).containsExactly("w1");

        setState("w1", NodeStatus.State.DOWN);
        swarm.advance(60);
        assertThat(swarm.runningOn("db")).isEmpty();
        assertThat(swarm.runningOn("shared")).isEmpty();

        boot("w1");
        swarm.advance(40);
        assertActive("w1");
        assertThat(swarm.runningOn("db")).containsExactly("w1");
        assertThat(swarm.runningOn("shared")).containsExactly("w1", "w1");
        assertThat(swarm.movesVolumes()).isFalse();
        assertThat(swarm.orders()).containsExactly("m2");

        boot("m2");
        swarm.advance(20);
        assertThat(swarm.reboot().describe()).isEqualTo("rebooted 2 nodes");
        assertThat(swarm.orders()).isEmpty();
    }

    @Test
    void stopsAtTheFirstNodeThatDoesNotReturn() throws InterruptedException {
        swarm.start("w1", "m2");
        swarm.advance(240);

        assertThat(swarm.reboot().describe())
                .isEqualTo("the reboot stopped at node w1 (1 of 2): timed out after 3m0s: the node has not returned"
                        + " from a reboot");
        assertThat(swarm.orders()).isEmpty();
        assertActive("w1");
        assertThat(new RebootConditions(swarm.swarm).conditions()).hasSize(1);
    }

    @Test
    void waitsForTheRuntimeAndForTheServices() throws InterruptedException {
        swarm.start("w1", "m2");
        swarm.advance(30);
        swarm.yes.put(RebootAgent.Question.UNHEALTHY, "no engine");
        boot("w1");
        swarm.advance(30);
        assertThat(swarm.reboot().describe()).endsWith("rebooting; no engine");

        swarm.failing.add("w1");
        swarm.yes.remove(RebootAgent.Question.UNHEALTHY);
        swarm.advance(200);
        assertThat(swarm.reboot().describe()).contains("stopped at node w1", "has failed: exit 1");
        assertActive("m2");
    }

    @Test
    void stopsAtANodeThatNoLongerServesItsClients() throws InterruptedException {
        swarm.start("w1", "m2");
        swarm.advance(30);
        swarm.yes.put(RebootAgent.Question.TRAFFIC_PROBLEM, "no proxy");
        boot("w1");
        swarm.advance(200);

        assertThat(swarm.reboot().describe()).contains("stopped at node w1").endsWith("no proxy");
        assertActive("m2");
    }

    @Test
    void ignoresATrafficProblemFromBeforeTheReboot() throws InterruptedException {
        swarm.yes.put(RebootAgent.Question.TRAFFIC_PROBLEM, "no proxy");
        swarm.start("w1");
        swarm.advance(30);
        boot("w1");
        swarm.advance(40);

        assertThat(swarm.reboot().describe()).isEqualTo("rebooted 1 node");
    }

    @Test
    void failedCommandStopsTheRebootAtOnce() throws InterruptedException {
        swarm.yes.put(RebootAgent.Question.FAILED, "exit status 1");
        swarm.start("w1");
        swarm.advance(40);

        assertThat(swarm.reboot().describe()).endsWith("(1 of 1): exit status 1");
        assertThat(swarm.runningOn("db")).containsExactly("w1");
    }

    @Test
    void failedReplacementInterruptsNothing() throws InterruptedException {
        swarm.failing.addAll(List.of("m1", "m2", "m3"));
        swarm.start("w1");
        for (int second = 0; second < 200; second++) {
            swarm.advance(1);
            assertThat(swarm.runningOn("web")).containsExactly("w1");
            assertThat(swarm.runningOn("db")).containsExactly("w1");
            assertThat(swarm.orders()).isEmpty();
        }
        assertThat(swarm.reboot().describe()).contains("stopped at node w1", "web.1 cannot move");
        assertActive("w1");
    }

    @Test
    void keepsTheQuorum() throws InterruptedException {
        swarm.start("m2");
        swarm.advance(2);
        setManagerReachable(false);
        swarm.advance(60);
        assertThat(swarm.orders()).isEmpty();
        assertThat(swarm.reboot().message()).contains("would have no quorum");

        setManagerReachable(true);
        swarm.advance(5);
        assertThat(swarm.orders()).containsExactly("m2");
    }

    @Test
    void givesUpOnlyAQuorumThatThePlanNamed() throws InterruptedException {
        swarm.start("m2");
        swarm.consensus.members(new Member("m1", true, true, 10), new Member("m2", true, true, 10));
        swarm.advance(30);
        assertThat(swarm.orders()).isEmpty();

        assertThat(swarm.start("m2")).contains("   - the swarm has no quorum until the node returns");
        swarm.advance(10);
        assertThat(swarm.orders()).containsExactly("m2");
    }

    @Test
    void leaderDoesNotRebootItselfIfAnotherManagerCanLead() throws InterruptedException {
        swarm.start("m1");
        swarm.advance(30);

        assertThat(swarm.orders()).isEmpty();
        assertThat(swarm.reboot().message()).contains("handing over the leadership");
    }

    @Test
    void abortBringsBackTheRebootingNodeAndStartsNoOther() throws InterruptedException {
        swarm.start("w1", "m2");
        swarm.advance(30);
        Reboot aborted = swarm.reboot().abort();
        swarm.swarm.update(tx -> tx.put(Reboot.TYPE, Reboot.NAME, aborted));
        swarm.advance(10);
        assertThat(swarm.orders()).containsExactly("w1");

        boot("w1");
        swarm.advance(30);
        assertThat(swarm.reboot().describe())
                .isEqualTo("the reboot stopped at node m2 (2 of 2): the reboot was aborted");
        assertActive("w1");
        assertActive("m2");
        assertThat(new RebootConditions(swarm.swarm).conditions()).isEmpty();
    }

    @Test
    void nodeThatDoesNotReturnAfterAnAbortHasAnAlert() throws InterruptedException {
        swarm.start("w1", "m2");
        swarm.advance(30);
        Reboot aborted = swarm.reboot().abort();
        swarm.swarm.update(tx -> tx.put(Reboot.TYPE, Reboot.NAME, aborted));
        swarm.advance(200);

        assertThat(new RebootConditions(swarm.swarm).conditions())
                .singleElement()
                .asString()
                .contains("the node has not returned from a reboot");
    }

    @Test
    void servicesThatFitNowhereElseAreNamedAndStopWithTheirDependents() throws InterruptedException {
        swarm.changeNode(
                "m2", node -> node.getDescriptionBuilder().getResourcesBuilder().setMemoryBytes(100));
        ServiceSpec.Builder large = ServiceSpec.newBuilder();
        large.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(100);
        // The second replica is always pending.
        swarm.create("large", 2, UpdateOrder.STOP_FIRST, "", large);
        ServiceSpec.Builder client = ServiceSpec.newBuilder();
        client.addDependsOnBuilder().setService("large");
        client.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==m2");
        swarm.create("client", 1, UpdateOrder.START_FIRST, "", client);

        assertThat(swarm.start("m2", "m3"))
                .contains("   - service large stops until the node returns, because no other node can run it");
        swarm.advance(30);
        assertThat(swarm.orders()).containsExactly("m2");

        swarm.failing.add("m2");
        boot("m2");
        swarm.advance(60);
        assertThat(swarm.reboot().describe()).startsWith("m2 (1 of 2): recovering");
    }

    @Test
    void keepsADrainThatAnAdminStartsMeanwhile() throws InterruptedException {
        swarm.start("m2");
        swarm.advance(10);
        swarm.changeNode("m2", node -> node.getSpecBuilder().clearKeepVolumes());
        boot("m2");
        swarm.advance(10);

        assertThat(swarm.reboot().phase()).isEqualTo(Reboot.Phase.DONE);
        assertThat(swarm.node("m2").getSpec().getAvailability()).isEqualTo(NodeSpec.Availability.DRAIN);
    }

    @Test
    void rebootsANodeWhoseRuntimeIsDead() throws InterruptedException {
        swarm.changeNode("w1", node -> node.getDescriptionBuilder().setProblem("the runtime does not respond"));
        swarm.start("w1");
        swarm.advance(40);

        assertThat(swarm.orders()).containsExactly("w1");
    }

    @Test
    void restoresAPausedNode() throws InterruptedException {
        swarm.changeNode("w1", node -> node.getSpecBuilder().setAvailability(NodeSpec.Availability.PAUSE));
        swarm.start("w1");
        swarm.advance(30);
        boot("w1");
        swarm.advance(30);

        assertThat(swarm.reboot().phase()).isEqualTo(Reboot.Phase.DONE);
        assertThat(swarm.node("w1").getSpec().getAvailability()).isEqualTo(NodeSpec.Availability.PAUSE);
    }
}
