package org.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.skep.api.testing.Eventually.eventually;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.NodeFacts;

/** Tests how a node follows the role that the managers assign. */
class NodeRoleTest extends LocalNodeFixture {

    @Test
    void promotesWorkerWithoutAffectingTasks() throws Exception {
        join("worker");

        sendSessionUpdate(true);

        eventually("manager", () -> node.status().manager() && components.starts.equals(List.of(ManagerStart.JOIN)));
        assertThat(components.events).contains("+skep.manager").doesNotContain("-skep.worker");
        assertThat(keys.calls()).endsWith("renew true");
    }

    @Test
    void demotesManagerWithoutAffectingTasks() throws Exception {
        join("manager");
        components.log("worker/task");

        sendSessionUpdate(false);

        eventually("worker", () -> !node.status().manager());
        assertThat(components.events).containsExactly("-skep.manager");
        assertThat(directory.resolve("raft")).doesNotExist();
        assertThat(directory.resolve("store.db")).doesNotExist();
        assertThat(directory.resolve("worker/task")).exists();
        assertThat(keys.calls()).endsWith("renew false");
    }

    @Test
    void demotedNodeLeavesBeforeItsCertificateIsRenewed() throws Exception {
        join("manager");
        keys.blockRenewals();
        sendSessionUpdate(false);
        eventually("renewal", () -> keys.calls().contains("renew false"));

        node.leave(false);

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    @Test
    void followsLatestAssignedRole() throws Exception {
        join("worker");
        keys.blockRenewals();
        sendSessionUpdate(true);
        eventually("renewal", () -> keys.calls().contains("renew true"));

        sendSessionUpdate(false);
        sendSessionUpdate(true);
        sendSessionUpdate(false);
        keys.unblockRenewals();

        Thread.yield();
        sendSessionUpdate(true);
        await("+skep.manager");
        sendSessionUpdate(false);
        await("-skep.manager");
        eventually("worker", () -> !keys.identity().orElseThrow().manager());
        assertThat(components.events).doesNotContain("-skep.worker");
    }

    @Test
    void cancelsRenewalWhenRoleChanges() throws Exception {
        join("worker");
        keys.blockRenewals();
        sendSessionUpdate(true);
        eventually("renewal", () -> keys.calls().contains("renew true"));

        sendSessionUpdate(false);
        node.leave(false);

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        assertThat(components.starts).isEmpty();
    }

    @Test
    void managerCertificateAloneDoesNotStartManager() throws Exception {
        join("worker");
        keys.renewInBackground(true);
        ports = endpoint -> {
            throw SkepException.resource("PORT_IN_USE", "port 2377 is in use", "", null);
        };
        sendSessionUpdate(true);
        eventually("the port error is reported", () -> node.status().error().equals("port 2377 is in use"));
        assertThat(components.starts).isEmpty();

        ports = endpoint -> {};

        await("+skep.manager");
        assertThat(keys.calls()).endsWith("renew true");
    }

    @Test
    void rejectsInvalidCommandsDuringRoleChange() throws Exception {
        join("worker");
        keys.blockRenewals();
        sendSessionUpdate(true);
        eventually("renewal", () -> keys.calls().contains("renew true"));

        assertTimeoutPreemptively(TIMEOUT, () -> {
            assertCode("ALREADY_IN_SWARM", () -> node.init(INIT_OPTIONS));
            assertCode("ALREADY_IN_SWARM", () -> node.join(joinOptions("worker")));
            assertCode("NOT_A_MANAGER", () -> node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false));
        });

        keys.unblockRenewals();
        await("+skep.manager");
    }

    /** The manager state is already deleted, although the node still has a manager certificate. */
    @Test
    void rejectsForceNewClusterDuringDemotion() throws Exception {
        join("manager");
        keys.blockRenewals();
        sendSessionUpdate(false);
        eventually("renewal", () -> keys.calls().contains("renew false"));

        assertTimeoutPreemptively(
                TIMEOUT,
                () -> assertCode("NOT_A_MANAGER", () -> node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false)));

        assertThat(components.starts).doesNotContain(ManagerStart.FORCE_NEW_CLUSTER);
        keys.unblockRenewals();
        eventually("worker", () -> !node.status().manager());
    }

    @Test
    void promotionWaitsForFreePorts() throws Exception {
        join("worker");
        ports = endpoint -> {
            throw SkepException.resource("PORT_IN_USE", "port 2377 is in use", "", null);
        };
        sendSessionUpdate(true);
        sendSessionUpdate(true);
        eventually("the port error is reported", () -> node.status().error().equals("port 2377 is in use"));
        assertThat(keys.calls()).doesNotContain("renew true");

        ports = endpoint -> {};

        await("+skep.manager");
        eventually("the port error is cleared", () -> node.status().error().isEmpty());
    }

    @Test
    void retriesFailedPromotion() throws Exception {
        join("worker");
        ports = endpoint -> {
            ports = free -> {};
            throw new NoClassDefFoundError("a class of a bundle that was updated");
        };

        sendSessionUpdate(true);

        await("+skep.manager");
    }

    /** The managers wait for a worker certificate before they promote the node again. */
    @Test
    void renewsImmediatelyAfterAbandonedPromotion() throws Exception {
        join("worker");
        assertThat(keys.calls()).doesNotContain("renewSoon");

        sendSessionUpdate(new NodeFacts.Facts(2, false, false, true, false, new byte[0]));

        eventually("renewal", () -> keys.calls().contains("renewSoon"));
    }

    @Test
    void appliesRootsAndRenewalsOnce() throws Exception {
        join("worker");

        sendSessionUpdate(false, false, "roots");
        sendSessionUpdate(false, true, "roots");

        eventually("the session update is applied", () -> keys.calls().contains("renewSoon"));
        assertThat(keys.calls()).containsOnlyOnce("trust roots");
    }

    @Test
    void ignoresOutdatedSessionUpdate() throws Exception {
        join("worker");

        sendSessionUpdate(7, false, false, "roots");
        sendSessionUpdate(6, true, true, "older roots");
        sendSessionUpdate(7, false, true, "roots");

        eventually("the session update is applied", () -> keys.calls().contains("renewSoon"));
        assertThat(keys.calls()).contains("trust roots").doesNotContain("trust older roots");
        assertThat(node.status().manager()).isFalse();
        node.leave(false);
        join("worker");
        sendSessionUpdate(1, false, false, "roots of another swarm");
        eventually(
                "a lower version from a new swarm is accepted",
                () -> keys.calls().contains("trust roots of another swarm"));
    }

    @Test
    void acceptsOlderUpdateFromEstablishedSession() throws Exception {
        join("worker");
        sendSessionUpdate(7, false, false, "roots");

        sendSessionUpdate(3, true, true, false, "roots");

        await("+skep.manager");
        sendSessionUpdate(4, false, false, false, "roots");
        eventually("the following update is applied", () -> !node.status().manager());
    }

    @Test
    void reportsRemovalFromSwarm() throws Exception {
        join("worker");

        context.getService(context.getServiceReference(NodeFacts.class))
                .refused("this node was removed from the swarm");

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ERROR);
        assertThat(node.status().error()).contains("was removed", "swarm leave");
        assertThat(node.status().remedy()).startsWith("leave with \"swarm leave\"");
        assertThat(directory.resolve("keys")).exists();
        node.leave(false);
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    /**
     * Covers the state left by a crash at each step of a promotion or demotion, with the role assigned at the next
     * start.
     */
    @ParameterizedTest
    @CsvSource({
        // manager certificate, has log, assigned manager, ends as manager
        "false, false, true, true",
        "true, false, true, true",
        "true, true, true, true",
        "true, true, false, false",
        "true, false, false, false",
        "false, false, false, false"
    })
    void finishesInterruptedRoleChangeAtStart(boolean manager, boolean log, boolean told, boolean ends)
            throws Exception {
        join("worker");
        node.close();
        keys.put(new NodeIdentity(FakeKeys.JOINED, manager, FakeKeys.CLUSTER));
        if (log) {
            components.log("raft/log");
        } else {
            components.log("raft.old/log");
        }
        components.events.clear();

        startNode();
        await("+skep.worker");
        sendSessionUpdate(told);

        eventually(
                "role",
                () -> node.status().manager() == ends
                        && components.events.lastIndexOf("+skep.manager")
                                        > components.events.lastIndexOf("-skep.manager")
                                == ends);
        assertThat(components.events).doesNotContain("-skep.worker");
        if (!ends && manager) {
            assertThat(directory.resolve("raft")).doesNotExist();
            assertThat(directory.resolve("raft.old")).doesNotExist();
        }
    }
}
