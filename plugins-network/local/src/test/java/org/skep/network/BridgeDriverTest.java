package org.skep.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.DOCKERD_28;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDescription.Subnet;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkOptions;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.ResourceLimits;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.testing.NetworkDriverContract;
import org.skep.api.testing.Requires;
import org.skep.runtime.docker.DockerRuntime;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.image.ImageCleanupTimer;

@Requires(RUNNING_ENGINE)
class BridgeDriverTest extends NetworkDriverContract {

    private static final NodeConfig CONFIG = new NodeConfig(
            "test",
            Path.of("/nonexistent"),
            "test",
            new InetSocketAddress(0),
            NodeConfig.RuntimeChoice.DOCKER,
            Optional.empty(),
            Map.of(),
            NodeConfig.LogLevel.INFO);

    private static final SwarmMembership NODE =
            new SwarmMembership("node" + UUID.randomUUID().toString().substring(0, 8), "cluster");

    private static final EngineClient CLIENT = new EngineClient(CONFIG);
    private static final DockerRuntime RUNTIME =
            new DockerRuntime(CONFIG, CLIENT, new ImageCleanupTimer(CONFIG, CLIENT));

    private final List<TaskController> tasks = new ArrayList<>();
    private final List<NetworkDescription> networks = new CopyOnWriteArrayList<>();
    private BridgeDriver driver = new BridgeDriver(new DockerNetworks(CLIENT, CLIENT, NODE));

    @Override
    protected NetworkDriver driver() {
        return driver;
    }

    @Override
    protected NetworkDriver restarted() {
        driver = new BridgeDriver(new DockerNetworks(CLIENT, CLIENT, NODE));
        return driver;
    }

    @Override
    protected NetworkDescription network() {
        return network("b");
    }

    @AfterEach
    void cleanUp() {
        tasks.forEach(TaskController::remove);
        networks.forEach(driver::release);
    }

    @Test
    void letsTasksOfOneNetworkFindEachOtherByName() throws Exception {
        NetworkDescription b1 = network("b1");
        NetworkDescription b2 = network("b2");
        start("one", b1, "sleep 60");
        TaskController two = start("two", b1, "ping -c 1 -W 5 one");
        TaskController three = start("three", b2, "ping -c 1 -W 5 one");
        assertThat(exit(two)).isZero();
        assertThat(exit(three)).isNotZero();
    }

    @Test
    void createsNetworkOnceAndRemovesItWhenUnused() throws Exception {
        NetworkDescription network = network("b");
        assertThat(driver.ensure(network)).isEqualTo(network.name());
        String id = inEngine(network).orElseThrow().getId();
        driver.ensure(network);
        assertThat(inEngine(network).orElseThrow().getId()).isEqualTo(id);

        TaskController task = start("user", network, "sleep 60");
        driver.release(network);
        assertThat(inEngine(network)).isPresent();
        task.remove();
        driver.release(network);
        assertThat(inEngine(network)).isEmpty();
        driver.release(network);
    }

    @Test
    void removesANetworkEvenWhenInterrupted() throws Exception {
        NetworkDescription network = network("b");
        driver.ensure(network);
        Thread.currentThread().interrupt();
        driver.release(network);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(inEngine(network)).isEmpty();
    }

    @Test
    void appliesRequestedSettings() throws Exception {
        NetworkDescription network = network(
                "b",
                Map.of("com.docker.network.driver.mtu", "1400"),
                List.of(new Subnet("10.213.7.0/24", "10.213.7.128/25", "10.213.7.9")),
                true);
        driver.validate(network);
        driver.ensure(network);
        Network made = inEngine(network).orElseThrow();
        assertThat(made.getInternal()).isTrue();
        assertThat(made.getOptions()).containsEntry("com.docker.network.driver.mtu", "1400");
        assertThat(made.getLabels())
                .containsEntry("org.skep.network", network.id())
                .containsEntry("org.skep.node", NODE.nodeId())
                .containsEntry("label", "kept");
        assertThat(made.getIpam().getConfig()).singleElement().satisfies(pool -> {
            assertThat(pool.getSubnet()).isEqualTo("10.213.7.0/24");
            assertThat(pool.getIpRange()).isEqualTo("10.213.7.128/25");
            assertThat(pool.getGateway()).isEqualTo("10.213.7.9");
        });
    }

    @Test
    void leavesForeignNetworksAlone() {
        NetworkDescription network = network("b");
        String foreign = CLIENT.createNetworkCmd()
                .withName(network.name())
                .withCheckDuplicate(true)
                .exec()
                .getId();
        try {
            assertThatThrownBy(() -> driver.ensure(network))
                    .isInstanceOf(SkepException.class)
                    .hasMessageContaining(network.name())
                    .hasMessageContaining("already has a different network");
            driver.release(network);
            assertThat(inEngine(network)).isPresent();
        } finally {
            CLIENT.removeNetworkCmd(foreign).exec();
        }
    }

    @Test
    void replacesStaleNetworkWithSameName() throws Exception {
        NetworkDescription earlier = network("b");
        driver.ensure(earlier);
        NetworkDescription later = new NetworkDescription(
                "later" + earlier.id(), earlier.name(), Map.of(), Map.of(), List.of(), false, false);
        networks.add(later);
        assertThat(driver.ensure(later)).isEqualTo(later.name());
        assertThat(inEngine(later).orElseThrow().getLabels()).containsEntry("org.skep.network", later.id());
    }

    @Test
    void reportsEngineErrors() throws Exception {
        NetworkDescription first = network("a", Map.of(), List.of(new Subnet("10.213.8.0/24", "", "")), false);
        NetworkDescription second = network("b", Map.of(), List.of(new Subnet("10.213.8.0/25", "", "")), false);
        driver.ensure(first);
        assertThatThrownBy(() -> driver.ensure(second))
                .isInstanceOf(SkepException.class)
                .hasMessageStartingWith("network " + second.name() + ": ")
                .hasMessageContaining("overlap")
                .hasMessageNotContaining("\n");
    }

    @Test
    void usesTheEnginesOwnBridge() throws Exception {
        NetworkDescription bridge = new NetworkDescription("id", "bridge", Map.of(), Map.of(), List.of(), false, false);
        assertThat(driver.ensure(bridge)).isEqualTo("bridge");
        driver.release(bridge);
        assertThat(inEngine(bridge)).isPresent();
        assertThat(exit(start("solo", bridge, "true"))).isZero();
    }

    private NetworkDescription network(String name) {
        return network(name, Map.of(), List.of(), false);
    }

    private NetworkDescription network(
            String name, Map<String, String> options, List<Subnet> subnets, boolean internal) {
        String id = UUID.randomUUID().toString().substring(0, 8);
        NetworkDescription network =
                new NetworkDescription(id, name + "-" + id, options, Map.of("label", "kept"), subnets, internal, false);
        networks.add(network);
        return network;
    }

    private TaskController start(String service, NetworkDescription network, String command) throws Exception {
        String id = UUID.randomUUID().toString().substring(0, 8);
        TaskController task = RUNTIME.controller(new TaskDescription(
                id,
                service + ".1." + id,
                service,
                service,
                NODE.nodeId(),
                ContainerConfig.of("alpine:latest")
                        .args(List.of("sh", "-c", command))
                        .build(),
                ResourceLimits.NONE,
                List.of(),
                List.of(new NetworkConnection(driver.ensure(network), List.of(service), List.of())),
                Map.of()));
        tasks.add(task);
        task.prepare();
        task.start();
        return task;
    }

    private static int exit(TaskController task) throws Exception {
        return task.exited().toCompletableFuture().get(60, TimeUnit.SECONDS).code();
    }

    private static Optional<Network> inEngine(NetworkDescription network) {
        return CLIENT.listNetworksCmd().withNameFilter(network.name()).exec().stream()
                .filter(found -> found.getName().equals(network.name()))
                .findFirst();
    }

    @Test
    void concurrentCallsCopyTheSubnetsOfAConfigurationNetwork() throws Exception {
        String config = createConfigurationNetwork();
        NetworkDescription network = network("b", Map.of(NetworkOptions.CONFIG_FROM, config), List.of(), false);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<String> name :
                    threads.invokeAll(Collections.<Callable<String>>nCopies(4, () -> driver.ensure(network)))) {
                assertThat(name.get()).isEqualTo(network.name());
            }
            assertThat(inEngine(network).orElseThrow().getRawValues().get("IPAM"))
                    .asString()
                    .contains("10.213.9.0/24", "10.213.9.16/28", "printer=10.213.9.20");
        } finally {
            threads.shutdown();
            // The engine refuses this request if a temporary network remains.
            CLIENT.removeNetworkCmd(config).exec();
        }
    }

    @Test
    void removesTheTemporaryNetworkOfAnInterruptedCopy() throws Exception {
        String config = createConfigurationNetwork();
        NetworkDescription network = network("b", Map.of(NetworkOptions.CONFIG_FROM, config), List.of(), false);
        String temporary = "skep-config-"
                + CLIENT.inspectNetworkCmd().withNetworkId(config).exec().getId();
        createInEngine(Map.of("Name", temporary, "ConfigFrom", Map.of("Network", config)));
        try {
            driver.ensure(network);
            assertThat(CLIENT.listNetworksCmd().withNameFilter(temporary).exec())
                    .isEmpty();
        } finally {
            new DockerNetworks(CLIENT, CLIENT, NODE).remove(temporary);
            CLIENT.removeNetworkCmd(config).exec();
        }
    }

    @Test
    void removesOnlyTemporaryNetworksAfterARestart() throws Exception {
        String config = createConfigurationNetwork();
        String temporary = "skep-config-"
                + CLIENT.inspectNetworkCmd().withNetworkId(config).exec().getId();
        createInEngine(Map.of("Name", temporary, "ConfigFrom", Map.of("Network", config)));
        createInEngine(Map.of("Name", temporary + "-of-user"));
        DockerNetworks restarted = new DockerNetworks(CLIENT, CLIENT, NODE);
        try {
            restarted.removeTemporaryNetworks();
            assertThat(CLIENT.listNetworksCmd().withNameFilter(temporary).exec())
                    .extracting(Network::getName)
                    .containsExactly(temporary + "-of-user");
        } finally {
            List.of(temporary, temporary + "-of-user", config).forEach(restarted::remove);
        }
    }

    @Test
    @Requires(DOCKERD_28)
    void refusesAConfigurationWithoutIpv4() throws Exception {
        String config = "config-" + UUID.randomUUID();
        createInEngine(Map.of("Name", config, "ConfigOnly", true, "EnableIPv4", false, "EnableIPv6", true));
        NetworkDescription network = network("b", Map.of(NetworkOptions.CONFIG_FROM, config), List.of(), false);
        try {
            assertThatThrownBy(() -> driver.ensure(network)).hasMessageContainingAll("--ipv4=false", config);
        } finally {
            CLIENT.removeNetworkCmd(config).exec();
        }
    }

    private static String createConfigurationNetwork() throws IOException {
        String name = "config-" + UUID.randomUUID();
        Map<String, Object> pool = Map.of(
                "Subnet",
                "10.213.9.0/24",
                "IPRange",
                "10.213.9.16/28",
                "AuxiliaryAddresses",
                Map.of("printer", "10.213.9.20"));
        createInEngine(Map.of("Name", name, "ConfigOnly", true, "IPAM", Map.of("Config", List.of(pool))));
        return name;
    }

    private static void createInEngine(Map<String, Object> network) throws IOException {
        Request request = Request.builder()
                .method(Request.Method.POST)
                .path("/networks/create")
                .putHeader("Content-Type", "application/json")
                .bodyBytes(new ObjectMapper().writeValueAsBytes(network))
                .build();
        try (Response response = CLIENT.execute(request)) {
            assertThat(response.getStatusCode()).isEqualTo(201);
        }
    }

    @Test
    void anExistingNetworkIsUsableWhileTheCreationOfAnotherNetworkHangs() throws Exception {
        String config = createConfigurationNetwork();
        NetworkDescription existing = network("existing");
        NetworkDescription slow = network("slow", Map.of(NetworkOptions.CONFIG_FROM, config), List.of(), false);
        CompletableFuture<Void> sent = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        interceptRequests(request -> {
            sent.complete(null);
            resumed.join();
            return request;
        });
        driver.ensure(existing);
        ExecutorService threads = Executors.newCachedThreadPool();
        Future<String> creation = threads.submit(() -> driver.ensure(slow));
        try {
            sent.get(30, TimeUnit.SECONDS);
            assertThat(threads.submit(() -> driver.ensure(existing)).get(30, TimeUnit.SECONDS))
                    .isEqualTo(existing.name());
        } finally {
            resumed.complete(null);
            threads.shutdown();
            creation.get();
            CLIENT.removeNetworkCmd(config).exec();
        }
    }

    @Test
    void refusesAConfigurationWhoseSubnetsTheEngineDoesNotReport() throws Exception {
        String config = createConfigurationNetwork();
        NetworkDescription network = network("b", Map.of(NetworkOptions.CONFIG_FROM, config), List.of(), false);
        String id = CLIENT.inspectNetworkCmd().withNetworkId(config).exec().getId();
        byte[] withoutSubnets =
                new ObjectMapper().writeValueAsBytes(Map.of("Name", "skep-config-" + id, "ConfigOnly", true));
        interceptRequests(request -> Request.builder()
                .from(request)
                .bodyBytes(withoutSubnets)
                .body(new ByteArrayInputStream(withoutSubnets))
                .build());
        try {
            assertThatThrownBy(() -> driver.ensure(network)).hasMessageContainingAll("no subnet", config);
            assertThat(inEngine(network)).isEmpty();
        } finally {
            CLIENT.removeNetworkCmd(config).exec();
        }
    }

    private void interceptRequests(UnaryOperator<Request> interceptor) {
        DockerHttpClient transport = new DockerHttpClient() {
            @Override
            public Response execute(Request request) {
                return CLIENT.execute(interceptor.apply(request));
            }

            @Override
            public void close() {}
        };
        driver = new BridgeDriver(new DockerNetworks(CLIENT, transport, NODE));
    }
}
