package org.skep.control.server.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.port;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.LanRange;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

/** Tests the validation of overlay networks and routing mesh ports. */
class OverlayValidationTest {

    private static final String VNI = "com.docker.network.driver.overlay.vxlanid_list";

    private final ManagerFixture manager = ManagerFixture.leading();
    private final NetworkOperations networks = new NetworkOperations(manager.access, manager.drivers);
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers);

    @BeforeEach
    void driver() {
        FakeOverlayDriver.bind(manager);
    }

    private static NetworkSpec overlay(String name, Consumer<NetworkSpec.Builder> change) {
        NetworkSpec.Builder spec = ManagerFixture.network(name).toBuilder();
        spec.getDriverConfigBuilder().setName("overlay");
        change.accept(spec);
        return spec.build();
    }

    private static NetworkSpec ingress(String name) {
        return overlay(name, spec -> spec.setIngress(true));
    }

    private static NetworkSpec subnet(String name, String subnet) {
        return overlay(
                name,
                spec -> spec.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet(subnet)));
    }

    private static ServiceSpec publishing(String name, int... ports) {
        ServiceSpec.Builder spec = spec(name).toBuilder();
        for (int port : ports) {
            spec.getEndpointBuilder().addPorts(port(port, PublishMode.INGRESS));
        }
        return spec.build();
    }

    @Test
    void leavesAddressesAndVxlanIdsToAllocator() {
        Network created = networks.create(overlay("front", spec -> {}));

        assertThat(created.getSpansSwarm()).isTrue();
        assertThat(created.hasDriverState()).isFalse();
        assertThat(created.hasIpam()).isFalse();
    }

    @Test
    void rejectsOverlappingSubnet() {
        Node host = manager.givenNode("node1", "alpha");
        manager.store.write(tx -> {
            Node.Builder using = host.toBuilder();
            using.getDescriptionBuilder().getNetworkingBuilder().addSubnets("192.168.7.0/24");
            tx.update(using.build());
        });
        Network allocated = networks.create(overlay("front", spec -> {}));
        manager.store.write(tx -> {
            Network.Builder given = allocated.toBuilder();
            given.getDriverStateBuilder().putOptions(VNI, "9000001");
            given.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet("10.0.1.0/24"));
            tx.update(given.build());
        });

        assertRefused(
                "SUBNET_CONFLICT",
                "subnet 192.168.0.0/16 overlaps with 192.168.7.0/24, which host alpha uses",
                () -> networks.create(subnet("back", "192.168.0.0/16")));
        assertRefused(
                "SUBNET_CONFLICT",
                "10.0.1.0/24 of network front",
                () -> networks.create(subnet("back", "10.0.0.0/16")));
        for (String taken : List.of("9000001", "09000001", "9000001,9000002")) {
            assertRefused(
                    "VXLAN_ID_CONFLICT",
                    "9000001 is already in use by network front",
                    () -> networks.create(overlay(
                            "back", spec -> spec.getDriverConfigBuilder().putOptions(VNI, taken))));
        }
        assertThat(networks.list()).hasSize(1);
        networks.create(subnet("back", "10.0.2.0/24"));
    }

    @Test
    void rejectsAVxlanIdThatAnUnallocatedNetworkRequests() {
        networks.create(overlay("front", spec -> spec.getDriverConfigBuilder().putOptions(VNI, "7100")));

        assertRefused(
                "VXLAN_ID_CONFLICT",
                "7100 is already in use by network front",
                () -> networks.create(
                        overlay("back", spec -> spec.getDriverConfigBuilder().putOptions(VNI, "7100"))));
    }

    @Test
    void rejectsTooSmallAttachableSubnet() {
        manager.givenNode("node1", "alpha");
        manager.givenNode("node2", "beta");
        NetworkSpec small = subnet("front", "10.1.0.0/29").toBuilder()
                .setAttachable(true)
                .setIpv6Enabled(true)
                .build();
        assertRefused(
                "SUBNET_TOO_SMALL",
                "10.1.0.0/29 is too small for standalone containers on 2 hosts (a /28 or larger",
                () -> networks.create(small));
        NetworkSpec.Builder enough = small.toBuilder();
        enough.getIpamBuilder().getConfigsBuilder(0).setSubnet("10.1.0.0/28");
        enough.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet("fd00:1::/125"));
        assertRefused("SUBNET_TOO_SMALL", "fd00:1::/125 is too small", () -> networks.create(enough.build()));
        enough.getIpamBuilder().getConfigsBuilder(1).setSubnet("fd00:1::/124");
        networks.create(enough.build());
        networks.create(subnet("back", "10.2.0.0/29"));
    }

    @Test
    void anEncryptedNetworkNeedsANodeThatCanEncrypt() {
        Node host = manager.givenNode("node1", "alpha");
        NetworkSpec safe = overlay("safe", spec -> spec.getDriverConfigBuilder().putOptions("encrypted", ""));
        assertRefused(
                "NO_ENCRYPTION", "no node can encrypt network safe: none has WireGuard", () -> networks.create(safe));

        manager.store.write(tx -> {
            Node.Builder able = host.toBuilder();
            able.getDescriptionBuilder().getNetworkingBuilder().setPublicKey("key");
            tx.update(able.build());
        });
        networks.create(safe);
        assertRefused(
                "INVALID_NETWORK",
                "cannot be encrypted",
                () -> networks.create(safe.toBuilder().setIngress(true).build()));
    }

    @Test
    void rejectsUnsupportedIpamSettings() {
        assertRefused(
                "NOT_SUPPORTED",
                "second subnet",
                () -> networks.create(overlay(
                        "front",
                        spec -> spec.getIpamBuilder()
                                .addConfigs(IPAMConfig.newBuilder().setSubnet("10.1.0.0/24"))
                                .addConfigs(IPAMConfig.newBuilder().setSubnet("10.2.0.0/24")))));
        assertRefused(
                "INVALID_OPTION",
                "bad",
                () -> networks.create(
                        overlay("front", spec -> spec.getDriverConfigBuilder().putOptions("bad", "1"))));
        assertThat(networks.list()).isEmpty();
    }

    @Test
    void hostWithoutOverlaySupportReportsReasonAndStillPublishes() {
        ManagerFixture unable = ManagerFixture.leading();
        unable.drivers.bindHost(() -> List.of("no overlay networks on this host: nft is missing"));
        unable.givenNetwork("ingress", ingress("ingress"));

        assertRefused(
                "NO_SUCH_DRIVER",
                "(no overlay networks on this host: nft is missing)",
                () -> new NetworkOperations(unable.access, unable.drivers).create(overlay("front", spec -> {})));
        new ServiceOperations(unable.access, new PlacementStrategyRegistry(), unable.drivers)
                .create(publishing("web", 80), ANN);
    }

    @Test
    void reportOfLanRangesIsNoRoutingMesh() {
        ManagerFixture manager = ManagerFixture.leading();
        manager.drivers.bindHost(new HostNetworking() {
            @Override
            public List<String> warnings() {
                return List.of();
            }

            @Override
            public Optional<List<LanRange>> lanRanges() {
                return Optional.of(List.of());
            }
        });

        assertThat(manager.drivers.supportsRoutingMesh()).isFalse();
    }

    @Test
    void driverOptionsOfAnAttachmentAreStored() {
        networks.create(subnet("front", "10.0.5.0/24"));
        ServiceSpec.Builder spec = ManagerFixture.attached("web", "front").toBuilder();
        spec.getTaskBuilder().getNetworksBuilder(0).putDriverAttachmentOpts("k", "v");

        services.create(spec.build(), ANN);

        assertThat(services.get("web").getSpec().getTask().getNetworks(0).getDriverAttachmentOptsMap())
                .containsEntry("k", "v")
                .hasSize(1);
    }

    private static ServiceSpec at(String network, String address, int replicas) {
        ServiceSpec.Builder spec = ManagerFixture.attached("web", network).toBuilder();
        spec.getReplicatedBuilder().setReplicas(replicas);
        spec.getTaskBuilder().getNetworksBuilder(0).addAddresses(address);
        return spec.build();
    }

    @Test
    void staticAddressRequiresSingleTask() {
        networks.create(subnet("front", "10.0.5.0/24"));
        manager.givenNetwork("net1", ManagerFixture.network("local"));
        Service web = services.create(at("front", "10.0.5.7", 1), ANN);
        long version = web.getMeta().getVersion().getIndex();

        assertRefused(
                "INVALID_NETWORK",
                "address 10.0.5.7 requires a service with one task",
                () -> services.update(web.getId(), version, at("front", "10.0.5.7", 2), ANN));
        services.remove("web");
        assertRefused(
                "INVALID_NETWORK", "not in network front", () -> services.create(at("front", "10.0.6.7", 1), ANN));
        assertRefused("INVALID_NETWORK", "\"home\"", () -> services.create(at("front", "home", 1), ANN));
        assertRefused("INVALID_NETWORK", "requires a subnet", () -> services.create(at("local", "10.0.5.7", 1), ANN));
        assertThat(services.list()).isEmpty();
    }

    @Test
    void allowsOneIngressNetworkAndKeepsItWhileInUse() {
        networks.create(ingress("ingress"));
        assertRefused(
                "INGRESS_PRESENT", "already has an ingress network: ingress", () -> networks.create(ingress("second")));
        Service web = services.create(publishing("web", 80), ANN);

        assertRefused("IN_USE", "service web", () -> networks.remove("ingress"));
        services.remove(web.getId());
        networks.remove("ingress");
        networks.create(ingress("second"));
    }

    @Test
    void routesRequireATaskThatCanJoinTheIngressNetwork() {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getAnnotationsBuilder().putLabels("skep.route", "a.test:80");
        Network.Builder host = Network.newBuilder();
        host.getSpecBuilder().getAnnotationsBuilder().setName("host");
        NetworkAttachmentConfig attachment = NetworkAttachmentConfig.getDefaultInstance();

        assertRefused(
                "INVALID_NETWORK",
                "on network host cannot have HTTP routes",
                () -> NetworkAttachmentValidator.check(attachment, host.build(), spec.build()));
    }

    @Test
    void routingMeshRequiresDriverAndIngressNetwork() {
        assertRefused("NO_INGRESS_NETWORK", "no ingress network", () -> services.create(publishing("web", 80), ANN));
        networks.create(ingress("ingress"));
        Service web = services.create(publishing("web", 80), ANN);

        ManagerFixture without = ManagerFixture.leading();
        without.givenNetwork("ingress", ingress("ingress"));
        ServiceOperations unserved =
                new ServiceOperations(without.access, new PlacementStrategyRegistry(), without.drivers);
        assertRefused(
                "NOT_SUPPORTED",
                "use --publish mode=host,published=80,target=80",
                () -> unserved.create(publishing("web", 80), ANN));
        without.store.write(tx -> tx.create(web));
        Service known = unserved.get("web");
        assertThat(unserved.update(
                                known.getId(), known.getMeta().getVersion().getIndex(), publishing("web", 80, 81), ANN)
                        .getSpec()
                        .getEndpoint()
                        .getPortsCount())
                .isEqualTo(2);
    }
}
