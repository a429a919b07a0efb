package org.skep.allocator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.allocator.AllocatorFixture.port;
import static org.skep.allocator.AllocatorFixture.publishing;
import static org.skep.allocator.AllocatorFixture.taskSpecOn;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.EndpointSpec.ResolutionMode;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.Protocol;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.store.Kind;

class AddressAllocationTest {

    private static final Duration ONE_MINUTE = Duration.ofMinutes(1);
    private static final String VNI = "com.docker.network.driver.overlay.vxlanid_list";

    private final AllocatorFixture swarm = new AllocatorFixture(2);

    @Nested
    class Networks {

        @Test
        void allocatesUniqueSubnetAndVni() {
            swarm.network("front", spec -> {});
            swarm.network("back", spec -> {});

            assertThat(List.of(swarm.subnet("front"), swarm.subnet("back")))
                    .containsExactly("10.0.0.0/24", "10.0.1.0/24");
            assertThat(vni("front")).isEqualTo("9000000");
            assertThat(vni("back")).isEqualTo("9000001");
        }

        private String vni(String network) {
            return swarm.network(network).getDriverState().getOptionsOrThrow(VNI);
        }

        @Test
        void allocatesIpv6SubnetWhenEnabled() {
            swarm.network("front", spec -> spec.setIpv6Enabled(true));
            swarm.network(
                    "back",
                    spec -> spec.setIpv6Enabled(true)
                            .getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder().setSubnet("fd00:7::/64")));
            swarm.service("web", "front", "back");

            assertThat(swarm.network("front").getIpam().getConfigs(1).getSubnet())
                    .matches("fd[0-9a-f]{2}:.*::/64");
            assertThat(swarm.network("back").getIpam().getConfigsList())
                    .extracting(IPAMConfig::getSubnet)
                    .containsExactly("10.0.1.0/24", "fd00:7::/64");
            String task = swarm.task("web");
            assertThat(swarm.view()
                            .tasks()
                            .get(task)
                            .orElseThrow()
                            .getNetworks(1)
                            .getAddressesList())
                    .hasSize(2)
                    .element(1)
                    .asString()
                    .startsWith("fd00:7:");
        }

        @Test
        void avoidsSubnetsOfNodesAndOtherNetworks() {
            swarm.write(node("node1", "10.0.0.0/16", "192.168.1.0/24"));
            swarm.network("asked", "10.1.0.128/25");
            swarm.network("front", spec -> {});

            assertThat(swarm.subnet("front")).isEqualTo("10.1.1.0/24");
        }

        private Node node(String id, String... subnets) {
            return swarm.view().nodes().get(id).orElseThrow().toBuilder()
                    .setDescription(NodeDescription.newBuilder()
                            .setNetworking(HostNetworking.newBuilder().addAllSubnets(List.of(subnets))))
                    .build();
        }

        @Test
        void reportsExhaustedPoolUntilSubnetIsFreed() {
            swarm.store.write(tx -> tx.update(tx.cluster().orElseThrow().toBuilder()
                    .clearDefaultAddressPool()
                    .addDefaultAddressPool("10.9.0.0/24")
                    .build()));
            swarm.network("front", spec -> {});
            swarm.network("back", spec -> {});
            swarm.service("web", "back");
            String task = swarm.task("web");
            assertThat(swarm.reason(task))
                    .isEqualTo(
                            "no free subnet for network back: other networks and the nodes' own subnets use all of 10.9.0.0/24");

            swarm.remove(Kind.NETWORK, "front");

            assertThat(swarm.isAllocated(task)).isTrue();
            assertThat(swarm.subnet("back")).isEqualTo("10.9.0.0/24");
        }

        @Test
        void reusesReleasedSubnetLast() {
            swarm.network("front", spec -> {});
            swarm.remove(Kind.NETWORK, "front");
            swarm.network("front", spec -> {});

            assertThat(swarm.subnet("front")).isEqualTo("10.0.1.0/24");
        }

        @Test
        void keepsRequestedVniUnique() {
            swarm.network("front", spec -> spec.getDriverConfigBuilder().putOptions(VNI, "4100"));
            swarm.network("back", spec -> spec.getDriverConfigBuilder().putOptions(VNI, "4100"));
            swarm.service("web", "back");

            assertThat(vni("front")).isEqualTo("4100");
            assertThat(swarm.reason(swarm.task("web")))
                    .isEqualTo("cannot allocate network back: VXLAN ID 4100 is already in use by network front");
        }

        @Test
        void allocatesLargeIngressSubnet() {
            swarm.network("ingress", spec -> spec.setIngress(true));

            swarm.network("front", spec -> {});

            assertThat(swarm.subnet("ingress")).isEqualTo("10.60.0.0/16");
            assertThat(swarm.subnet("front")).isEqualTo("10.61.0.0/24");
        }

        @Test
        void avoidsTheAddressOfANodeThatHasNotReportedItsRoutes() {
            Node.Builder node = node("node1").toBuilder();
            node.getStatusBuilder().setAddr("10.60.5.2");
            swarm.write(node.build());

            swarm.network("ingress", spec -> spec.setIngress(true));

            assertThat(swarm.subnet("ingress")).isEqualTo("10.61.0.0/16");
        }

        @Test
        void completesNetworksFromFirstRelease() {
            swarm.stopLeader();
            swarm.network("front", spec -> {});
            Network half = swarm.network("front").toBuilder()
                    .setDriverState(swarm.network("front").getSpec().getDriverConfig())
                    .build();
            swarm.write(half);
            swarm.startLeader();

            assertThat(swarm.subnet("front")).isEqualTo("10.0.0.0/24");
        }
    }

    @Nested
    class Tasks {

        @Test
        void allocatesAddressOnEachNetwork() {
            swarm.network("front", "10.1.0.0/24");
            swarm.network("back", "10.2.0.0/24");
            swarm.service("web", "front", "back");

            assertThat(swarm.addresses(swarm.task("web"))).containsExactly("10.1.0.3/24", "10.2.0.3/24");
            assertThat(swarm.addresses(swarm.task("web"))).containsExactly("10.1.0.4/24", "10.2.0.4/24");
        }

        @Test
        void skipsTheAddressOfANodeThatJoinsLater() {
            swarm.network("front", "10.1.0.0/24");
            swarm.service("web", "front");
            Node.Builder node = swarm.store.view().nodes().get("node1").orElseThrow().toBuilder();
            node.getStatusBuilder().setAddr("10.1.0.3");
            swarm.write(node.build());

            assertThat(swarm.addresses(swarm.task("web"))).containsExactly("10.1.0.4/24");
        }

        @Test
        void allocatesFromRangeAndSkipsReservedAddresses() {
            swarm.network(
                    "front",
                    spec -> spec.getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder()
                                    .setSubnet("10.1.0.0/24")
                                    .setRange("10.1.0.8/29")
                                    .setGateway("10.1.0.9")
                                    .putReserved("router", "10.1.0.11")));
            swarm.service("web", "front");
            swarm.tasks("web", 3);

            assertThat(swarm.holders().keySet())
                    .containsExactlyInAnyOrder(
                            "front 10.1.0.8/24", "front 10.1.0.10/24", "front 10.1.0.12/24", "front 10.1.0.13/24");
        }

        @Test
        void reportsFullNetworkUntilAddressIsFreed() {
            swarm.network("front", "10.1.0.0/29");
            swarm.service("web", "front");
            List<String> tasks = swarm.tasks("web", 4);
            // Of six addresses, one is the gateway, one is the service's VIP, and two are reserved for nodes.
            assertThat(tasks.subList(0, 2)).allMatch(swarm::isAllocated);
            assertThat(swarm.reason(tasks.get(2))).isEqualTo("no free address in network front (10.1.0.0/29)");
            assertThat(swarm.reason(tasks.get(3))).isEqualTo("no free address in network front (10.1.0.0/29)");
            long entries = swarm.store.entries();
            swarm.advance(ONE_MINUTE);
            assertThat(swarm.store.entries()).isEqualTo(entries);

            swarm.end(tasks.get(0));

            assertThat(swarm.isAllocated(tasks.get(2))).isTrue();
            assertThat(swarm.findTask(tasks.get(2)).getStatus().getErr()).isEmpty();
            assertThat(swarm.reason(tasks.get(3))).startsWith("no free address");
        }

        @Test
        void allocatesNodesBeforePendingTasks() {
            swarm.network("front", "10.1.0.0/29");
            swarm.service("web", "front");
            List<String> tasks = swarm.tasks("web", 3);
            swarm.delayEvents(true);
            swarm.assign(tasks.get(0), "node1");
            swarm.assign(tasks.get(1), "node2");
            swarm.delayEvents(false);

            assertThat(swarm.addressesOfNode("node1")).hasSize(1);
            assertThat(swarm.addressesOfNode("node2")).hasSize(1);
            assertThat(swarm.reason(tasks.get(2))).startsWith("no free address");
        }

        @Test
        void reusesReleasedAddressLastAfterFailover() {
            swarm.network("front", "10.1.0.0/24");
            swarm.service("web", "front");
            List<String> tasks = swarm.tasks("web", 3);
            swarm.end(tasks.get(0));
            swarm.stopLeader();
            swarm.startLeader();

            assertThat(swarm.addresses(swarm.task("web"))).containsExactly("10.1.0.6/24");
        }

        private void createServiceWithStaticAddress() {
            swarm.network("front", "10.1.0.0/24");
            swarm.service("web", withStaticAddresses("10.1.0.77"));
        }

        @Test
        void waitsForStoppingTaskToReleaseStaticAddress() {
            createServiceWithStaticAddress();
            String old = swarm.task("web");
            swarm.assign(old, "node1");
            String next = swarm.task("web");
            assertThat(swarm.findTask(next).getStatus().getWaitsFor()).isEmpty();

            swarm.stop(old);
            swarm.reject(old);
            assertThat(swarm.reason(next))
                    .isEqualTo("address 10.1.0.77 is already in use in network front;"
                            + " waiting for the task that holds it to stop");
            assertThat(swarm.findTask(next).getStatus().getWaitsFor()).isEqualTo(old);

            swarm.end(old);
            assertThat(swarm.addresses(next)).containsExactly("10.1.0.77/24");
            assertThat(swarm.findTask(next).getStatus().getWaitsFor()).isEmpty();
        }

        @Test
        void takesStaticAddressFromTaskOnDownNode() {
            createServiceWithStaticAddress();
            String old = swarm.task("web");
            swarm.assign(old, "node1");
            swarm.write(swarm.view().nodes().get("node1").orElseThrow().toBuilder()
                    .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN))
                    .build());
            String next = swarm.task("web");
            assertThat(swarm.reason(next))
                    .as("the task's node may reconnect")
                    .endsWith("already in use in network front");

            swarm.stop(old);
            assertThat(swarm.addresses(next)).containsExactly("10.1.0.77/24");
            assertThat(swarm.addresses(old)).isEmpty();

            swarm.end(old);
            assertThat(swarm.reason(swarm.task("web"))).startsWith("address 10.1.0.77 is already in use");
        }

        @Test
        void allocatesStaticAddressExclusively() {
            createServiceWithStaticAddress();
            List<String> tasks = swarm.tasks("web", 2);

            assertThat(swarm.addresses(tasks.get(0))).containsExactly("10.1.0.77/24");
            assertThat(swarm.reason(tasks.get(1))).isEqualTo("address 10.1.0.77 is already in use in network front");

            swarm.end(tasks.get(0));
            assertThat(swarm.addresses(tasks.get(1))).containsExactly("10.1.0.77/24");
        }

        @Test
        void reservesStaticAddressesOfService() {
            swarm.delayEvents(true);
            swarm.network(
                    "front",
                    spec -> spec.setAttachable(true)
                            .getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder().setSubnet("10.1.0.0/28")));
            swarm.service("db", "front");
            swarm.service("web", withStaticAddresses("10.1.0.2", "10.1.0.14"));
            swarm.service("spare", withStaticAddresses("10.1.0.2"));
            String task = swarm.task("web");
            swarm.delayEvents(false);

            assertThat(swarm.virtualIps("db")).containsExactly("10.1.0.3/28");
            assertThat(swarm.addresses(task)).containsExactly("10.1.0.2/28", "10.1.0.14/28");

            swarm.end(task);
            swarm.remove(Kind.SERVICE, "web");
            swarm.service("next", "front");
            assertThat(swarm.addresses(swarm.task("spare"))).containsExactly("10.1.0.2/28");
        }

        private Consumer<ServiceSpec.Builder> withStaticAddresses(String... addresses) {
            return spec -> spec.getTaskBuilder()
                    .addNetworks(NetworkAttachmentConfig.newBuilder()
                            .setTarget("front")
                            .addAllAddresses(List.of(addresses)));
        }

        @Test
        void allocatesIpv6AddressWhenEnabled() {
            swarm.network(
                    "front",
                    spec -> spec.setIpv6Enabled(true)
                            .getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder().setSubnet("fd00:1::/64")));
            swarm.service("web", "front");

            assertThat(swarm.virtualIps("web")).containsExactly("10.0.0.2/24", "fd00:1::2/64");
            assertThat(swarm.addresses(swarm.task("web"))).containsExactly("10.0.0.3/24", "fd00:1::3/64");
        }
    }

    @Nested
    class Services {

        @Test
        void keepsVipWhileAttachedToNetwork() {
            swarm.network("front", "10.1.0.0/24");
            swarm.network("back", "10.2.0.0/24");
            swarm.service("web", "front");
            assertThat(swarm.virtualIps("web")).containsExactly("10.1.0.2/24");

            update("web", taskSpecOn("front", "back"), ResolutionMode.VIP);
            assertThat(swarm.virtualIps("web")).containsExactly("10.1.0.2/24", "10.2.0.2/24");

            update("web", taskSpecOn("back"), ResolutionMode.VIP);
            assertThat(swarm.virtualIps("web")).containsExactly("10.2.0.2/24");

            update("web", taskSpecOn("back"), ResolutionMode.DNSRR);
            assertThat(swarm.virtualIps("web")).isEmpty();
            assertThat(swarm.holders()).isEmpty();
        }

        private void update(String service, org.skep.protocol.TaskSpec task, ResolutionMode mode) {
            Service.Builder changed = swarm.service(service).toBuilder();
            changed.getSpecBuilder()
                    .setTask(task)
                    .setEndpoint(EndpointSpec.newBuilder().setMode(mode));
            swarm.write(changed.build());
        }

        @Test
        void allocatesAndKeepsDynamicPorts() {
            swarm.network("ingress", spec -> spec.setIngress(true));
            swarm.service("one", publishing(port(30000, 80)));
            swarm.service("web", publishing(port(0, 80)));
            assertThat(published("web")).containsExactly(30001);

            Service.Builder changed = swarm.service("web").toBuilder();
            publishing(port(0, 80), port(0, 443)).accept(changed.getSpecBuilder());
            swarm.write(changed.build());

            assertThat(published("web")).containsExactly(30001, 30002);
        }

        private List<Integer> published(String service) {
            return swarm.service(service).getEndpoint().getPortsList().stream()
                    .map(PortConfig::getPublishedPort)
                    .toList();
        }

        @Test
        void reportsPortConflictUntilPortIsFreed() {
            swarm.network("ingress", spec -> spec.setIngress(true));
            swarm.service("web", publishing(port(8080, 80)));
            swarm.service("other", publishing(port(8080, 80)));
            String task = swarm.task("other");
            assertThat(swarm.reason(task)).isEqualTo("port 8080/tcp is already in use by service web");

            swarm.service(
                    "dns",
                    publishing(
                            port(8080, 53).toBuilder().setProtocol(Protocol.UDP).build()));
            assertThat(published("dns")).containsExactly(8080);

            swarm.remove(Kind.SERVICE, "web");
            assertThat(swarm.isAllocated(task)).isTrue();
        }

        @Test
        void publishedPortRequiresIngressNetwork() {
            swarm.service("web", publishing(port(8080, 80)));
            String task = swarm.task("web");
            assertThat(swarm.reason(task)).startsWith("published ports require an ingress network");

            swarm.network("mesh", spec -> spec.setIngress(true));

            assertThat(swarm.findTask(task).getNetworks(0).getNetwork().getId()).isEqualTo("mesh");
            assertThat(swarm.addresses(task)).hasSize(1);
            assertThat(swarm.findTask(task).getEndpoint().getPortsList()).containsExactly(port(8080, 80));
        }
    }

    @Nested
    class Nodes {

        @Test
        void allocatesAddressOnNetworksOfItsTasks() {
            swarm.network("front", "10.1.0.0/24");
            swarm.service("web", "front");
            List<String> tasks = swarm.tasks("web", 3);
            assertThat(swarm.addressesOfNode("node1")).isEmpty();

            swarm.assign(tasks.get(0), "node1");
            assertThat(swarm.addressesOfNode("node1")).containsExactly("10.1.0.6/24");
            assertThat(swarm.addressesOfNode("node2")).isEmpty();

            long entries = swarm.store.entries();
            swarm.assign(tasks.get(1), "node1");
            swarm.end(tasks.get(0));
            swarm.advance(ONE_MINUTE);
            assertThat(swarm.store.entries()).isEqualTo(entries + 2);
        }

        @Test
        void releasesAddressSomeTimeAfterLastTask() {
            swarm.network("front", "10.1.0.0/24");
            swarm.service("web", "front");
            String task = swarm.task("web");
            swarm.assign(task, "node1");
            swarm.end(task);
            assertThat(swarm.addressesOfNode("node1")).hasSize(1);

            swarm.advance(ONE_MINUTE);

            assertThat(swarm.addressesOfNode("node1")).isEmpty();
        }

        @Test
        void allocatesIngressAddressToEveryNode() {
            swarm.network("ingress", spec -> spec.setIngress(true));
            swarm.write(Node.newBuilder().setId("node3").build());

            assertThat(swarm.holders().values()).containsExactlyInAnyOrder("node1", "node2", "node3");

            swarm.remove(Kind.NETWORK, "ingress");
            assertThat(swarm.addressesOfNode("node3")).isEmpty();
        }

        @Test
        void allocatesNoAddressToStockEngine() {
            swarm.network("ingress", spec -> spec.setIngress(true));
            swarm.write(Node.newBuilder().setId("node3").build());
            Node.Builder joined = swarm.view().nodes().get("node3").orElseThrow().toBuilder();
            joined.getDescriptionBuilder()
                    .getEngineBuilder()
                    .setEngineVersion("20.10.24")
                    .addPluginsBuilder()
                    .setType("Network")
                    .setName("overlay");
            swarm.write(joined.build());
            swarm.advance(ONE_MINUTE);
            swarm.network("front", spec -> spec.setAttachable(true));

            assertThat(swarm.addressesOfNode("node3")).isEmpty();
            assertThat(swarm.addressesOfNode("node1")).hasSize(2);
        }
    }

    @Nested
    class StandaloneContainers {

        @Test
        void allocatesRangeToNodesWithoutTasks() {
            swarm.network("front", spec -> spec.setAttachable(true));

            assertThat(swarm.ranges("front")).containsExactly("10.0.0.224/28", "10.0.0.208/28");
            assertThat(swarm.addressesOfNode("node1")).containsExactly("10.0.0.2/24");
            assertThat(swarm.holders()).hasSize(2 + 16 + 16);
        }

        @Test
        void allocatesIpv6RangeWhenEnabled() {
            swarm.network(
                    "front",
                    spec -> spec.setAttachable(true)
                            .setIpv6Enabled(true)
                            .getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder().setSubnet("fd00:1::/64")));

            assertThat(swarm.ranges("front"))
                    .containsExactly("10.0.0.224/28", "fd00:1::f:fff0/124", "10.0.0.208/28", "fd00:1::f:ffe0/124");
        }

        @ParameterizedTest
        @CsvSource({"1,29", "2,28", "3,27", "5,26", "9,25", "17,24", "100,22"})
        void eightAddressesPerNodeSuffice(int hosts, int prefix) {
            AllocatorFixture many = new AllocatorFixture(hosts);
            many.network(
                    "front",
                    spec -> spec.setAttachable(true)
                            .getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder().setSubnet("10.1.0.0/" + prefix)));

            assertThat(many.ranges("front")).hasSize(hosts);
        }

        @ParameterizedTest
        @CsvSource({"32,10.0.1.0/24", "33,10.0.2.0/23", "64,10.0.2.0/23", "100,10.0.4.0/22"})
        void sizesAutomaticSubnetForAllNodes(int hosts, String subnet) {
            AllocatorFixture many = new AllocatorFixture(hosts);
            many.network("back", spec -> {});
            many.network("front", spec -> spec.setAttachable(true));

            assertThat(many.subnet("back")).isEqualTo("10.0.0.0/24");
            assertThat(many.subnet("front")).isEqualTo(subnet);
            assertThat(many.ranges("front")).hasSize(hosts);
        }

        @Test
        void fallsBackToDefaultSizeInSmallPool() {
            AllocatorFixture many = new AllocatorFixture(100);
            many.store.write(tx -> tx.update(tx.cluster().orElseThrow().toBuilder()
                    .clearDefaultAddressPool()
                    .addDefaultAddressPool("10.9.0.0/23")
                    .build()));
            many.network("front", spec -> spec.setAttachable(true));
            many.network("back", spec -> {});

            assertThat(many.subnet("front")).isEqualTo("10.9.0.0/24");
            assertThat(many.subnet("back")).isEqualTo("10.9.1.0/24");
        }

        @Test
        void keepsRangeWhenNodeOrTasksChange() {
            swarm.network("front", spec -> spec.setAttachable(true).setIpv6Enabled(true));
            List<String> ranges = swarm.ranges("front");
            swarm.service("web", "front");
            String task = swarm.task("web");
            swarm.assign(task, "node1");
            swarm.end(task);
            // The node's engine is unavailable.
            swarm.write(swarm.view().nodes().get("node1").orElseThrow().toBuilder()
                    .clearDescription()
                    .build());
            swarm.stopLeader();
            swarm.startLeader();
            swarm.advance(ONE_MINUTE);
            assertThat(swarm.ranges("front")).isEqualTo(ranges);

            swarm.remove(Kind.NODE, "node1");
            assertThat(swarm.holders().values()).containsOnly("web", "node2");
        }

        @Test
        void keepsSmallNetworkForTasks() {
            swarm.network(
                    "front",
                    spec -> spec.setAttachable(true)
                            .getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder().setSubnet("10.1.0.0/29")));
            assertThat(swarm.holders()).isEmpty();

            swarm.service("web", "front");
            swarm.assign(swarm.task("web"), "node1");
            assertThat(swarm.addressesOfNode("node1")).hasSize(1);
            assertThat(swarm.ranges("front")).isEmpty();
        }

        @Test
        void allocatesNoRangeToNodeWithoutDriver() {
            swarm.write(Node.newBuilder().setId("node3").build());
            swarm.network("front", spec -> spec.setAttachable(true));

            assertThat(swarm.addressesOfNode("node3")).isEmpty();
        }
    }

    @Nested
    class Ingress {

        @Test
        void createsIngressOnceForSwarmFromFirstRelease() {
            swarm.store.write(tx -> tx.update(
                    tx.cluster().orElseThrow().toBuilder().clearIngressGiven().build()));
            swarm.loops.settle();
            Network ingress = swarm.view().networks().named("ingress").orElseThrow();
            assertThat(ingress.getSpec().getIngress()).isTrue();
            assertThat(ingress.getIpam().getConfigsCount()).isOne();

            swarm.remove(Kind.NETWORK, ingress.getId());
            swarm.stopLeader();
            swarm.startLeader();

            assertThat(swarm.view().networks().all()).isEmpty();
        }
    }
}
