package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.control.LeaderStub;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.control.NetworkPathList;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.NetworkPath;
import org.skep.protocol.reach.PathAnswer;

/** Tests the connectivity check between the hosts of a network. */
class NetworkConnectivityCheckTest {

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");
    private final FakeNodes nodes = new FakeNodes();

    @BeforeEach
    void start() {
        managers.electLeader("a");
        managers.get("a").local.broker(nodes);
        network("front", true);
        network("local", false);
        node("n1", "one", "front");
        node("n2", "two", "front");
        node("n3", "three", "other");
    }

    @AfterEach
    void stop() {
        managers.close();
    }

    @Test
    void queriesEveryHostOnNetwork() throws Exception {
        CompletableFuture<List<NetworkPath>> paths = check();
        Map<String, FakeNodes.ReceivedRequest> asked = asked();
        assertThat(asked.get("n1").request().getPaths())
                .returns("front-id", question -> question.getNetworkId())
                .returns("overlay", question -> question.getDriver());
        answer(asked.get("n1"), path("n2").setReached(true).setNames(true));
        answer(asked.get("n2"), path("n1").setTrouble("a firewall"));

        assertThat(paths.get(60, TimeUnit.SECONDS))
                .containsExactly(
                        path("n2")
                                .setFromNode("n1")
                                .setReached(true)
                                .setNames(true)
                                .build(),
                        path("n1").setFromNode("n2").setTrouble("a firewall").build());
    }

    @Test
    void usesHostErrorToExplainPathsToThatHost() throws Exception {
        CompletableFuture<List<NetworkPath>> paths = check();
        Map<String, FakeNodes.ReceivedRequest> asked = asked();
        answer(asked.get("n1"), path("n2").setTrouble("a firewall"));
        asked.get("n2").answers().fail(SkepException.state("NODE_UNREACHABLE", "node two is not connected", ""));

        assertThat(paths.get(60, TimeUnit.SECONDS))
                .extracting(NetworkPath::getTrouble)
                .containsExactly("node two is not connected", "node two is not connected");
    }

    @Test
    void reportsDifferentMtus() throws Exception {
        CompletableFuture<List<NetworkPath>> paths = check();
        Map<String, FakeNodes.ReceivedRequest> asked = asked();
        answer(asked.get("n1"), path("n2").setReached(true).setMtu(1450));
        answer(asked.get("n2"), path("n1").setReached(true).setMtu(1350));

        assertThat(paths.get(60, TimeUnit.SECONDS).get(0).getTrouble())
                .contains("MTUs 1450 and 1350", "com.docker.network.driver.mtu=1350");
    }

    @Test
    void lostPacketsAreNotADifferentMtu() throws Exception {
        CompletableFuture<List<NetworkPath>> paths = check();
        Map<String, FakeNodes.ReceivedRequest> asked = asked();
        answer(asked.get("n1"), path("n2").setReached(true).setMtu(1450));
        answer(asked.get("n2"), path("n1").setReached(true).setMtu(1350).setTrouble("lost"));

        assertThat(paths.get(60, TimeUnit.SECONDS))
                .extracting(NetworkPath::getTrouble)
                .containsExactly("", "lost");
    }

    @Test
    void rejectsLocalNetwork() {
        assertThatThrownBy(() -> managers.get("b")
                        .control
                        .leader()
                        .list(
                                leader -> leader.checkNetwork(LeaderStub.reference("local")),
                                NetworkPathList::getPathsList))
                .isInstanceOf(SkepException.class)
                .hasMessage("network local is local to each host, so there are no paths to check");
    }

    private CompletableFuture<List<NetworkPath>> check() {
        return CompletableFuture.supplyAsync(() -> managers.get("b")
                .control
                .leader()
                .list(leader -> leader.checkNetwork(LeaderStub.reference("front")), NetworkPathList::getPathsList));
    }

    private Map<String, FakeNodes.ReceivedRequest> asked() throws InterruptedException {
        Map<String, FakeNodes.ReceivedRequest> asked = new HashMap<>();
        for (int i = 0; i < 2; i++) {
            FakeNodes.ReceivedRequest next = nodes.next();
            asked.put(next.nodeId(), next);
        }
        assertThat(asked).containsOnlyKeys("n1", "n2");
        return asked;
    }

    private static void answer(FakeNodes.ReceivedRequest asked, NetworkPath.Builder path) {
        asked.answers()
                .take(FromNode.newBuilder()
                        .setPaths(PathAnswer.newBuilder().addPaths(path))
                        .build());
    }

    private static NetworkPath.Builder path(String to) {
        return NetworkPath.newBuilder().setToNode(to);
    }

    private void network(String name, boolean spansSwarm) {
        managers.store()
                .write(tx -> tx.create(Network.newBuilder()
                        .setId(name + "-id")
                        .setSpansSwarm(spansSwarm)
                        .setDriverState(Driver.newBuilder().setName(spansSwarm ? "overlay" : "bridge"))
                        .setSpec(NetworkSpec.newBuilder()
                                .setAnnotations(Annotations.newBuilder().setName(name)))
                        .build()));
    }

    private void node(String id, String hostname, String network) {
        managers.store()
                .write(tx -> tx.create(Node.newBuilder()
                        .setId(id)
                        .setDescription(NodeDescription.newBuilder().setHostname(hostname))
                        .addAttachments(NetworkAttachment.newBuilder()
                                .setNetwork(Network.newBuilder().setId(network + "-id"))
                                .addAddresses("10.0.1.2/24"))
                        .build()));
    }
}
