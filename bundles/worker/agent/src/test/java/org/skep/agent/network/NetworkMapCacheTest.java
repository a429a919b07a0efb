package org.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.agent.TestLoop;
import org.skep.agent.state.TaskStateStore;
import org.skep.api.network.NetworkMap;
import org.skep.api.node.SwarmMembership;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentChange.AssignmentAction;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.AssignmentsMessage.Type;
import org.skep.protocol.network.Attached;
import org.skep.protocol.network.HostPeer;
import org.skep.protocol.network.NamedService;
import org.skep.protocol.network.NamedTask;

class NetworkMapCacheTest {

    private static final SwarmMembership MEMBERSHIP = new SwarmMembership("node1", "cluster1");

    @TempDir
    private Path stateDir;

    private final List<NetworkMap> notifications = new CopyOnWriteArrayList<>();
    private TestLoop loop;
    private NetworkMapCache networks;

    @BeforeEach
    void start() {
        new TaskStateStore(stateDir, MEMBERSHIP);
        loop = new TestLoop();
        networks = new NetworkMapCache(stateDir, MEMBERSHIP, loop);
        networks.follow(() -> notifications.add(networks.now()));
    }

    @AfterEach
    void close() throws Exception {
        networks.close();
    }

    @Test
    void notifiesListenersOncePerMessage() {
        networks.update(message(Type.COMPLETE, true, peer("node1"), task("t1", "web.1"), task("t2", "web.2")));
        networks.update(message(Type.INCREMENTAL, true, task("t1", "web.1")));
        networks.update(message(Type.INCREMENTAL, true, task("t1", "web.one")));
        eventually("both changes are notified", () -> notifications.size() == 2);
        assertThat(notifications.get(1).tasks().get("t1").name()).isEqualTo("web.one");
    }

    @Test
    void reusesUnchangedParts() {
        networks.update(message(Type.COMPLETE, true, peer("node1"), service("s1"), task("t1", "a"), task("t2", "b")));
        NetworkMap before = networks.now();
        networks.update(message(Type.COMPLETE, true, peer("node1"), service("s1"), task("t1", "a"), task("t2", "c")));
        NetworkMap after = networks.now();

        assertThat(after.hosts()).isSameAs(before.hosts());
        assertThat(after.services()).isSameAs(before.services());
        assertThat(after.tasks().get("t1")).isSameAs(before.tasks().get("t1"));
        assertThat(after.tasks().get("t2").name()).isEqualTo("c");
        assertThat(before.tasks().get("t2").name()).isEqualTo("b");
    }

    @Test
    void keepsOldMapUntilNewOneIsComplete() {
        networks.update(message(Type.COMPLETE, true, peer("node1"), task("t1", "a")));
        networks.update(message(Type.COMPLETE, false, peer("node1")));
        assertThat(networks.now().tasks()).containsOnlyKeys("t1");

        networks.update(message(Type.INCREMENTAL, true, task("t2", "b")));
        assertThat(networks.now().tasks()).containsOnlyKeys("t2");
    }

    @Test
    void ignoresManagerWithoutOverlaySupport() {
        networks.update(message(Type.COMPLETE, true, peer("node1")));
        networks.update(message(Type.COMPLETE, false));
        networks.update(message(Type.INCREMENTAL, false));
        assertThat(networks.now().hosts()).containsOnlyKeys("node1");
    }

    @Test
    void removesEntriesById() {
        networks.update(message(Type.COMPLETE, true, service("s1"), task("t1", "a")));
        networks.update(AssignmentsMessage.newBuilder()
                .setType(Type.INCREMENTAL)
                .addChanges(AssignmentChange.newBuilder()
                        .setAction(AssignmentAction.REMOVE)
                        .setAssignment(Assignment.newBuilder()
                                .setNamedTask(NamedTask.newBuilder().setId("t1"))))
                .build());
        assertThat(networks.now().tasks()).isEmpty();
        assertThat(networks.now().services().get("s1").networks().get("n1").address())
                .isEqualTo(Optional.empty());
    }

    @Test
    void restoresMapAfterRestart() throws Exception {
        networks.update(message(Type.COMPLETE, true, peer("node1"), service("s1"), task("t1", "a")));
        NetworkMap before = networks.now();
        eventually("the listener is notified", () -> notifications.size() == 1);
        networks.close();
        networks = new NetworkMapCache(stateDir, MEMBERSHIP, new TestLoop());
        assertThat(networks.now()).isEqualTo(before);
        assertThat(networks.isCurrent()).isFalse();

        networks.follow(() -> notifications.add(networks.now()));
        notifications.clear();
        networks.update(message(Type.COMPLETE, true, peer("node1"), service("s1"), task("t1", "a")));
        eventually("the listener is notified of the confirmed map", () -> notifications.size() == 1);
        assertThat(networks.isCurrent()).isTrue();
    }

    @Test
    void savesMapAfterDelay() {
        Path file = stateDir.resolve("worker/node1/networks");
        networks.update(message(Type.COMPLETE, true, peer("node1")));
        assertThat(file).doesNotExist();
        loop.advance(Duration.ofSeconds(5));
        eventually("the map is saved", () -> Files.exists(file));
        assertThat(new TaskStateStore(stateDir, MEMBERSHIP).load()).isEmpty();
    }

    @Test
    void ignoresCorruptFile() throws Exception {
        Files.write(stateDir.resolve("worker/node1/networks"), new byte[] {1, 2, 3});
        assertThat(new NetworkMapCache(stateDir, MEMBERSHIP, new TestLoop())
                        .now()
                        .hosts())
                .isEmpty();
    }

    private static Assignment.Builder peer(String nodeId) {
        return Assignment.newBuilder().setPeer(HostPeer.newBuilder().setNodeId(nodeId));
    }

    private static Assignment.Builder service(String id) {
        return Assignment.newBuilder()
                .setNamedService(NamedService.newBuilder().setId(id).putNetworks("n1", Attached.getDefaultInstance()));
    }

    private static Assignment.Builder task(String id, String name) {
        return Assignment.newBuilder()
                .setNamedTask(NamedTask.newBuilder().setId(id).setName(name));
    }

    private static AssignmentsMessage message(Type type, boolean networksComplete, Assignment.Builder... objects) {
        AssignmentsMessage.Builder message =
                AssignmentsMessage.newBuilder().setType(type).setNetworksTold(networksComplete);
        for (Assignment.Builder object : objects) {
            message.addChanges(AssignmentChange.newBuilder().setAssignment(object));
        }
        return message.build();
    }
}
