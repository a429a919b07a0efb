package org.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.launch.Framework;
import org.osgi.service.condition.Condition;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.Roles;
import org.skep.api.node.SwarmMembership;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.NodeFacts;
import org.skep.node.address.ManagerPortCheck;
import org.skep.node.lifecycle.NodeTimeouts;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.control.ControlGrpc;
import org.skep.store.ManagerStartListener;
import org.skep.store.Proposer;
import org.skep.store.testing.TestStore;

/** Runs a node in its own OSGi framework, with fake components, keys and network. */
abstract class LocalNodeFixture {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final NodeTimeouts LONG_TIMEOUTS = timeouts(TIMEOUT);

    /** For tests that expect a timeout. */
    static final NodeTimeouts SHORT_TIMEOUTS = timeouts(Duration.ofMillis(300));

    static final SwarmLifecycle.Creation INIT_OPTIONS = new SwarmLifecycle.Creation(
            SwarmLifecycle.Addresses.CHOSEN,
            NodeSpec.Availability.ACTIVE,
            ClusterSpec.getDefaultInstance(),
            List.of(),
            0,
            0);

    @TempDir
    Path directory;

    Framework framework;

    BundleContext context;

    FakeComponents components;

    FakeKeys keys;

    LocalNode node;

    final FakeNetwork host = new FakeNetwork().add("eth0", "10.0.0.1").name("alpha", "10.0.0.1");

    ManagerPortCheck ports = listen -> {};

    /** Simulates Raft, the store and the agent, which start and stop with the role conditions. */
    final class FakeComponents implements ServiceListener {

        final List<String> events = new CopyOnWriteArrayList<>();
        final Proposer proposer = entry -> null;
        TestStore store = new TestStore();
        final List<ManagerStart> starts = new CopyOnWriteArrayList<>();
        FakeConsensus consensus;
        boolean electable = true;

        /** If not empty, Raft fails with this line instead of starting. */
        String raftFailure = "";
        /** Whether a manager that starts finds existing state and becomes the leader. */
        boolean restarted;

        @Override
        public void serviceChanged(ServiceEvent event) {
            Object id = event.getServiceReference().getProperty(Condition.CONDITION_ID);
            String name = id == null ? "membership" : id.toString();
            boolean opens = event.getType() == ServiceEvent.REGISTERED;
            events.add((opens ? "+" : "-") + name);
            if (name.equals(Roles.MANAGER)) {
                manage(opens);
            } else if (name.equals(Roles.WORKER) && opens) {
                store.write(tx -> tx.nodes().all().forEach(node -> tx.update(ready(node))));
            }
        }

        synchronized void manage(boolean opens) {
            if (opens) {
                log("raft/log");
                log("store.db");
                starts.add(context.getService(context.getServiceReference(ManagerStart.class)));
                consensus = new FakeConsensus(keys.identity().orElseThrow().nodeId());
                consensus.member(keys.identity().orElseThrow().nodeId(), initializesSwarm(), true);
                if (!raftFailure.isEmpty()) {
                    consensus.generation(Optional.empty());
                    ServiceReference<ManagerStartListener> listener =
                            context.getServiceReference(ManagerStartListener.class);
                    context.getService(listener).onFailure(raftFailure);
                    return;
                }
                if (!electable) {
                    consensus.leader(null);
                }
                node.bindConsensus(consensus);
                node.bindStore(store);
                if (electable && initializesSwarm()) {
                    node.bindProposer(proposer);
                }
            } else {
                node.unbindProposer(proposer);
                node.unbindStore(store);
                node.unbindConsensus(consensus);
            }
        }

        boolean initializesSwarm() {
            return starts.getLast() != ManagerStart.JOIN || restarted;
        }

        Node ready(Node node) {
            return node.toBuilder()
                    .setStatus(node.getStatus().toBuilder().setState(NodeStatus.State.READY))
                    .build();
        }

        void log(String name) {
            try {
                Path file = directory.resolve(name);
                Files.createDirectories(file.getParent());
                Files.writeString(file, "state");
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    @BeforeEach
    void open() throws Exception {
        Map<String, String> properties = new HashMap<>();
        properties.put("org.osgi.framework.storage", directory.resolve("felix").toString());
        properties.put("felix.cache.locking", "false");
        framework = new FrameworkFactory().newFramework(properties);
        framework.start();
        context = framework.getBundleContext();
        components = new FakeComponents();
        context.addServiceListener(
                components,
                "(|(objectClass=" + SwarmMembership.class.getName() + ")(&(objectClass=" + Condition.class.getName()
                        + ")(osgi.condition.id=skep.*)))");
        startNode();
    }

    @AfterEach
    void tearDown() throws Exception {
        node.close();
        framework.stop();
        framework.waitForStop(TIMEOUT.toMillis());
    }

    private static NodeTimeouts timeouts(Duration others) {
        return new NodeTimeouts(others, others, others, others, others, Duration.ofMillis(20), Duration.ofMillis(50));
    }

    void startNode() {
        startNode(LONG_TIMEOUTS);
    }

    void startNode(NodeTimeouts timeouts) {
        // No component may start before the new node is available to it.
        synchronized (components) {
            keys = new FakeKeys(directory);
            node = new LocalNode(context, config(), keys, host, endpoint -> ports.check(endpoint), timeouts);
        }
    }

    NodeConfig config() {
        return new NodeConfig(
                "0.1.0",
                directory,
                "alpha",
                new InetSocketAddress("127.0.0.1", 0),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
    }

    void await(String event) {
        eventually(event, () -> components.events.contains(event));
    }

    void await(SwarmLifecycle.State state) {
        eventually("state " + state, () -> node.status().state() == state);
    }

    Cluster cluster() {
        return components.store.view().cluster().orElseThrow();
    }

    void assertRejected(ClusterSpec spec, int port, String message) {
        assertThatThrownBy(() -> node.init(new SwarmLifecycle.Creation(
                        SwarmLifecycle.Addresses.CHOSEN, NodeSpec.Availability.ACTIVE, spec, List.of(), 0, port)))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining(message);
    }

    static SwarmLifecycle.Admission joinOptions(String token) {
        return new SwarmLifecycle.Admission(
                new Endpoint("10.0.0.9", 2377), token, SwarmLifecycle.Addresses.CHOSEN, NodeSpec.Availability.DRAIN);
    }

    void sendSessionUpdate(boolean manager) {
        sendSessionUpdate(manager, false, "");
    }

    void sendSessionUpdate(boolean manager, boolean renew, String roots) {
        sendSessionUpdate(1, manager, renew, roots);
    }

    void sendSessionUpdate(long version, boolean manager, boolean renew, String roots) {
        sendSessionUpdate(version, false, manager, renew, roots);
    }

    void sendSessionUpdate(long version, boolean lasting, boolean manager, boolean renew, String roots) {
        sendSessionUpdate(
                new NodeFacts.Facts(version, lasting, manager, manager, renew, roots.getBytes(StandardCharsets.UTF_8)));
    }

    void sendSessionUpdate(NodeFacts.Facts facts) {
        context.getService(context.getServiceReference(NodeFacts.class)).onUpdate(facts);
    }

    KnownManagers managers() {
        return context.getService(context.getServiceReference(KnownManagers.class));
    }

    /** Joins with the token and delivers the first session update. */
    void join(String token) throws Exception {
        Thread joining = new Thread(() -> {
            try {
                node.join(joinOptions(token));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        joining.start();
        await("+skep.worker");
        sendSessionUpdate(token.equals("manager"));
        if (token.equals("manager")) {
            components.consensus.member(FakeKeys.JOINED, true, true);
        }
        joining.join(TIMEOUT.toMillis());
        components.events.clear();
    }

    static Node manager(String id) {
        return Node.newBuilder()
                .setId(id)
                .setRole(NodeRole.NODE_ROLE_MANAGER)
                .setSpec(NodeSpec.newBuilder().setDesiredRole(NodeRole.NODE_ROLE_MANAGER))
                .build();
    }

    /** Returns a Control API that serves the nodes in the store. */
    Control control(BiConsumer<String, NodeSpec> update) {
        Function<String, Node> stored =
                id -> components.store.view().nodes().get(id).orElseThrow();
        return new StubControl(new FakeLeader()
                .on(ControlGrpc.getGetNodeMethod(), request -> stored.apply(request.getReference()))
                .on(ControlGrpc.getUpdateNodeMethod(), request -> {
                    update.accept(request.getId(), request.getSpec());
                    return stored.apply(request.getId());
                }));
    }

    static void assertCode(String code, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
