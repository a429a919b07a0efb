package org.skep.migration.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.network.FakeOverlayDriver;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.GlobalService;
import org.skep.protocol.HostPaths;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMOptions;
import org.skep.protocol.Mount;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.PortConfig;
import org.skep.protocol.SecretReference;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.MigratedNode;
import org.skep.protocol.control.MigrationObjects;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.DataNode;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.VolumeUse;
import org.skep.stacks.MigratedSpecs;
import org.skep.stacks.StackOperations;
import org.skep.store.View;

/** Tests the leader's part of a migration, and a deploy of the Compose file afterwards. */
class MigrationOperationsTest {
    private static final ByteString JOURNAL = ByteString.copyFromUtf8("journal");

    private final ManagerFixture manager = ManagerFixture.leading();
    private final StackOperations stacks = new StackOperations(
            manager.access,
            new NetworkOperations(manager.access, manager.drivers),
            new VolumeOperations(manager.access, manager.drivers),
            new PlacementStrategyRegistry(),
            manager.drivers);
    private final MigrationOperations migrations = new MigrationOperations(
            manager.access,
            new NetworkOperations(manager.access, manager.drivers),
            new VolumeOperations(manager.access, manager.drivers),
            new PlacementStrategyRegistry(),
            manager.drivers);

    @BeforeEach
    void createCluster() {
        FakeOverlayDriver.bind(manager);
        manager.givenLocalVolumeDriver();
        manager.store.write(tx -> tx.create(Cluster.newBuilder()
                .setId("c".repeat(25))
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build()));
    }

    private static Annotations.Builder named(String name) {
        return Annotations.newBuilder().setName(name).putLabels(Stacks.LABEL, "shop");
    }

    private static NetworkSpec.Builder network() {
        return NetworkSpec.newBuilder()
                .setAnnotations(named("shop_back"))
                .setDriverConfig(Driver.newBuilder().setName("overlay"));
    }

    private static IPAMOptions subnet(String subnet, String gateway) {
        return IPAMOptions.newBuilder()
                .addConfigs(IPAMConfig.newBuilder()
                        .setFamily(IPAMConfig.AddressFamily.IPV4)
                        .setSubnet(subnet)
                        .setGateway(gateway))
                .build();
    }

    /** Returns the service as Skep converts it from the Compose file. */
    private static ServiceSpec.Builder fromFile() {
        ServiceSpec.Builder spec = ManagerFixture.attached("shop_db", "shop_back").toBuilder();
        spec.setAnnotations(named("shop_db"));
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addAllEnv(List.of("A=1", "A1=2"))
                .addCapabilityAdd("net_admin")
                .addMounts(Mount.newBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource("shop_data")
                        .setTarget("/data"));
        spec.getUpdateBuilder().setParallelism(2).getMonitorBuilder().setSeconds(5);
        return spec;
    }

    /** Returns the same service as Docker's client converts it. */
    private static ServiceSpec fromSwarmMode() {
        ServiceSpec.Builder spec = fromFile();
        spec.getUpdateBuilder().clearMonitor();
        ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
        container.clearEnv().addAllEnv(List.of("A1=2", "A=1")).setCapabilityAdd(0, "CAP_NET_ADMIN");
        container.getMountsBuilder(0).getVolumeOptionsBuilder().putLabels(Stacks.LABEL, "shop");
        container.getPullOptionsBuilder().setRegistry("default");
        return spec.build();
    }

    private MigrationWrite.Builder nextWrite() {
        return MigrationWrite.newBuilder()
                .setSequence(migrations.journal().getSequence())
                .setJournal(JOURNAL);
    }

    private void cutOver() {
        Node node = manager.givenNode("a".repeat(25), "host1");
        Volume volume = Volume.newBuilder()
                .setSpec(VolumeSpec.newBuilder().setAnnotations(named("shop_data")))
                .build();
        migrations.write(nextWrite()
                .setCreate(MigrationObjects.newBuilder()
                        .addNetworks(network().setIpam(subnet("10.0.1.0/24", "10.0.1.1")))
                        .addVolumes(VolumeLocations.with(volume, node, VolumeLocation.State.CURRENT))
                        .addServices(fromSwarmMode())
                        .addNodes(MigratedNode.newBuilder()
                                .setId(node.getId())
                                .putLabels("disk", "ssd")
                                .setAvailability(NodeSpec.Availability.PAUSE)))
                .build());
    }

    /** Returns the changes of a deploy. */
    private List<StackChange> deploy(NetworkSpec.Builder network, ServiceSpec.Builder service) {
        StackSpec spec = StackSpec.newBuilder()
                .addNetworks(network)
                .addVolumes(VolumeSpec.newBuilder().setAnnotations(named("shop_data")))
                .addServices(service)
                .build();
        StackOperations.DeployRequest request =
                new StackOperations.DeployRequest("shop", spec, true, Requester.getDefaultInstance());
        return stacks.deploy(request, false).stream()
                .filter(change -> change.getAction() != StackChange.Action.NONE)
                .toList();
    }

    @Test
    void cutOverWritesObjectsRevisionAndJournal() {
        cutOver();

        Volume volume = manager.store.view().volumes().named("shop_data").orElseThrow();
        assertThat(volume.getSearched()).isTrue();
        assertThat(volume.getSpec().getRelocate()).isEqualTo(RelocatePolicy.COPY);
        assertThat(VolumeLocations.isCurrentOn(volume, "a".repeat(25))).isTrue();
        NodeSpec node =
                manager.store.view().nodes().get("a".repeat(25)).orElseThrow().getSpec();
        assertThat(node.getAnnotations().getLabelsMap()).containsEntry("disk", "ssd");
        assertThat(node.getAvailability()).isEqualTo(NodeSpec.Availability.PAUSE);
        assertThat(stacks.history("shop")).hasSize(1);
        assertThat(migrations.journal().getJournal()).isEqualTo(JOURNAL);
    }

    private static ServiceSpec.Builder mounting(String name, Mount.Type type, String source) {
        ServiceSpec.Builder spec = ManagerFixture.spec(name).toBuilder();
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(type)
                .setSource(source)
                .setTarget("/d");
        return spec;
    }

    /** Adds a service whose tasks ran on the hosts. */
    private static void add(MigrationObjects.Builder objects, ServiceSpec.Builder spec, String... hosts) {
        if (!spec.hasGlobal()) {
            spec.getReplicatedBuilder().setReplicas(hosts.length);
        }
        objects.addServices(spec);
        for (int i = 0; i < hosts.length; i++) {
            objects.addTasksBuilder()
                    .setService(spec.getAnnotations().getName())
                    .setSlot(spec.hasGlobal() ? 0 : i + 1)
                    .setNodeId(hosts[i]);
        }
    }

    private MigrationWrite.Builder writeWithTasks() {
        List.of("a", "b").forEach(host -> manager.givenNode(host, host));
        MigrationObjects.Builder objects = MigrationObjects.newBuilder();
        add(objects, mounting("db1", Mount.Type.BIND, "/srv/db"), "b");
        add(objects, mounting("db2", Mount.Type.BIND, "/srv/db"), "a");
        add(objects, mounting("web", Mount.Type.VOLUME, "cache"), "a", "b", "a");
        add(
                objects,
                mounting("agent", Mount.Type.BIND, "/srv/agent").setGlobal(GlobalService.getDefaultInstance()),
                "a",
                "b");
        Volume.Builder cache = objects.addVolumesBuilder();
        cache.getSpecBuilder().getAnnotationsBuilder().setName("cache");
        List.of("a", "b")
                .forEach(host -> cache.addLocationsBuilder().setNodeId(host).setPerNode(true));
        return nextWrite().setCreate(objects);
    }

    /** Returns each location as its node, and its services with their slots. */
    private List<String> locations(String name) {
        return manager.store.view().volumes().named(name).orElseThrow().getLocationsList().stream()
                .map(location -> location.getNodeId()
                        + (location.getPerNode() ? " copy" : "")
                        + location.getServicesMap().entrySet().stream()
                                .map(entry ->
                                        " " + entry.getKey() + entry.getValue().getNumbersList())
                                .collect(Collectors.joining()))
                .sorted()
                .toList();
    }

    @Test
    void cutOverRecordsTheNodesOfTasks() {
        migrations.write(writeWithTasks().build());

        assertThat(locations(HostPaths.id("/srv/db"))).containsExactly("a db2[]", "b db1[]");
        assertThat(locations("cache")).containsExactly("a web[1, 3]", "b web[2]");
        assertThat(locations(HostPaths.id("/srv/agent"))).containsExactly("a copy", "b copy");
        View view = manager.store.view();
        assertThat(view.tasks().all()).isEmpty();
        assertThat(new SourceGroup(view)
                        .findNode(VolumeUse.sampleTask(
                                view.services().named("db1").orElseThrow(), 1)))
                .isInstanceOfSatisfying(
                        DataNode.Recorded.class,
                        recorded -> assertThat(recorded.locations())
                                .extracting(VolumeLocation::getNodeId)
                                .containsExactly("b"));
    }

    @Test
    void dryRunRecordsNoNode() {
        MigrationWrite.Builder write = writeWithTasks().setDryRun(true);
        // The check of these copies requires running nodes.
        write.getCreateBuilder().getVolumesBuilder(0).clearLocations();

        assertThat(migrations.write(write.build())).isEmpty();
        assertThat(manager.store.view().volumes().all()).isEmpty();
    }

    @Test
    void rollbackKeepsOnlyTheRecordsOfOtherServices() {
        migrations.write(writeWithTasks().build());

        migrations.write(nextWrite()
                .addAllRemoveServices(List.of("db1", "web", "agent"))
                .addAllRemoveVolumes(List.of("cache", HostPaths.id("/srv/db"), HostPaths.id("/srv/agent")))
                .build());

        assertThat(manager.store.view().volumes().all()).hasSize(1);
        assertThat(locations(HostPaths.id("/srv/db"))).containsExactly("a db2[]", "b copy");
    }

    @Test
    void originalFileChangesNothing() {
        cutOver();

        assertThat(deploy(network(), fromFile())).isEmpty();
        assertThat(deploy(network().setIpam(subnet("10.0.1.0/24", "")), fromFile()))
                .isEmpty();
    }

    @Test
    void changedFileIsApplied() {
        cutOver();
        ServiceSpec.Builder service = fromFile();
        service.getReplicatedBuilder().setReplicas(2);
        assertThat(deploy(network(), service))
                .extracting(StackChange::getRestarts)
                .containsExactly(false);

        service.getTaskBuilder().getContainerBuilder().setEnv(0, "A=3");
        assertThat(deploy(network(), service))
                .extracting(StackChange::getRestarts)
                .containsExactly(true);

        assertRefused(
                "NETWORK_CHANGED", "shop_back", () -> deploy(network().setIpam(subnet("10.0.2.0/24", "")), service));
    }

    @Test
    void assignedPortMatchesFileWithoutPublishedPort() {
        ServiceSpec.Builder file = fromFile();
        file.getEndpointBuilder().addPorts(ManagerFixture.port(0, PortConfig.PublishMode.INGRESS));
        ServiceSpec.Builder current = fromFile();
        current.getEndpointBuilder().addPorts(ManagerFixture.port(30_000, PortConfig.PublishMode.INGRESS));

        assertThat(MigratedSpecs.keepEquivalentParts(current.build(), file.build(), manager.store.view()))
                .isEqualTo(current.build());

        file.getEndpointBuilder().getPortsBuilder(0).setPublishedPort(8080);
        assertThat(MigratedSpecs.keepEquivalentParts(current.build(), file.build(), manager.store.view()))
                .isEqualTo(file.build());
    }

    @Test
    void aliasOnPredefinedNetworkIsNoChange() {
        String id = "h".repeat(25);
        Network.Builder host = Network.newBuilder().setId(id);
        host.getSpecBuilder().getAnnotationsBuilder().setName("host").putLabels(PredefinedNetworks.LABEL, "true");
        manager.store.write(tx -> tx.create(host.build()));
        ServiceSpec.Builder spec = fromFile();
        spec.getTaskBuilder().getNetworksBuilder(0).setTarget(id).clearAliases();
        ServiceSpec current = spec.build();
        spec.getTaskBuilder().getNetworksBuilder(0).addAliases("db");

        assertThat(MigratedSpecs.keepEquivalentParts(current, spec.build(), manager.store.view()))
                .isEqualTo(current);
    }

    @Test
    void dryRunReportsEveryProblemAndWritesNothing() {
        cutOver();
        ServiceSpec.Builder withSecret = ManagerFixture.spec("api").toBuilder();
        withSecret
                .getTaskBuilder()
                .getContainerBuilder()
                .addSecrets(SecretReference.newBuilder().setSecretName("pw"));

        List<String> problems = migrations.write(nextWrite()
                .setDryRun(true)
                .addAssumedSecrets("pw")
                .setCreate(MigrationObjects.newBuilder()
                        .addNetworks(network())
                        .addServices(fromSwarmMode())
                        .addServices(ManagerFixture.attached("web", "missing"))
                        .addServices(withSecret))
                .build());

        assertThat(problems)
                .satisfiesExactly(
                        problem -> assertThat(problem).contains("network shop_back"),
                        problem -> assertThat(problem).contains("service shop_db"),
                        problem -> assertThat(problem).contains("service web", "missing"));
        assertThat(manager.store.view().services().all()).hasSize(1);
        assertThat(manager.store.view().secrets().all()).isEmpty();
        assertThat(migrations.journal().getSequence()).isEqualTo(1);
    }

    @Test
    void failedCutOverWritesNothing() {
        MigrationWrite write = nextWrite()
                .setCreate(MigrationObjects.newBuilder()
                        .addNetworks(network())
                        .addServices(ManagerFixture.attached("web", "missing")))
                .build();

        assertRefused("NOT_FOUND", "service web", () -> migrations.write(write));

        assertThat(manager.store.view().networks().all()).isEmpty();
        assertThat(migrations.journal().getSequence()).isZero();
    }

    @Test
    void staleJournalIsRejected() {
        MigrationWrite write = nextWrite().build();
        migrations.write(write);

        assertRefused("MIGRATION_CONFLICT", "another", () -> migrations.write(write));
    }

    @Test
    void rollbackRemovesServicesVolumesAndHistory() {
        cutOver();

        migrations.write(nextWrite()
                .addRemoveServices("shop_db")
                .addRemoveVolumes("shop_data")
                .build());

        assertThat(manager.store.view().services().all()).isEmpty();
        assertThat(manager.store.view().volumes().all()).isEmpty();
        assertRefused("NOT_FOUND", "shop", () -> stacks.history("shop"));
    }
}
