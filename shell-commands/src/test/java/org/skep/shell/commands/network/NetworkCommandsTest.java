package org.skep.shell.commands.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.command.Outcome;
import org.skep.api.network.ContainerNetworks;
import org.skep.api.network.NetworkDescription;
import org.skep.api.node.NodeConfig;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.reach.NetworkPath;
import org.skep.shell.commands.testing.FakeConfigNetworks;
import picocli.CommandLine.ParameterException;

class NetworkCommandsTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    private void create(String... words) {
        CommandRunner.run(new NetworkCreate(control, new FakeConfigNetworks(), List.of()), session, words);
    }

    @Test
    void createsNetwork() {
        create(
                "--subnet",
                "10.5.0.0/16",
                "--gateway",
                "10.5.0.1",
                "--ip-range",
                "10.5.1.0/24",
                "-o",
                "k=v",
                "--label",
                "a=b",
                "--internal",
                "--attachable",
                "--ipv6",
                "--ingress",
                "--aux-address",
                "router=10.5.0.9",
                "front");
        assertThat(control.networks.get(0).getSpec())
                .isEqualTo(NetworkSpec.newBuilder()
                        .setAnnotations(
                                Annotations.newBuilder().setName("front").putLabels("a", "b"))
                        .setDriverConfig(Driver.newBuilder().setName("bridge").putOptions("k", "v"))
                        .setInternal(true)
                        .setAttachable(true)
                        .setIpv6Enabled(true)
                        .setIngress(true)
                        .setIpam(org.skep.protocol.IPAMOptions.newBuilder()
                                .addConfigs(IPAMConfig.newBuilder()
                                        .setFamily(IPAMConfig.AddressFamily.IPV4)
                                        .setSubnet("10.5.0.0/16")
                                        .setGateway("10.5.0.1")
                                        .setRange("10.5.1.0/24")
                                        .putReserved("router", "10.5.0.9")))
                        .build());
    }

    @Test
    void listsInspectsAndRemoves() {
        create("back");
        create("-d", "overlay", "front");
        control.networks.add(Network.newBuilder()
                .setId("predefined")
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder()
                                .setName("bridge")
                                .putLabels("com.docker.swarm.predefined", "true"))
                        .setDriverConfig(Driver.newBuilder().setName("bridge")))
                .build());
        assertThat(CommandRunner.print(CommandRunner.run(new NetworkLs(control, new FakeConfigNetworks()), session)))
                .isEqualTo("""
                        NETWORK ID  NAME    DRIVER   SCOPE
                        netback     back    bridge   swarm
                        predefined  bridge  bridge   local
                        netfront    front   overlay  swarm""");
        assertThat(CommandRunner.print(CommandRunner.run(
                        new NetworkLs(control, new FakeConfigNetworks()),
                        session,
                        "-q",
                        "-f",
                        "type=custom",
                        "-f",
                        "driver=overlay")))
                .isEqualTo("netfront");
        assertThat(CommandRunner.print(CommandRunner.run(
                        new NetworkLs(control, new FakeConfigNetworks()), session, "-qf", "name=^front$")))
                .isEqualTo("netfront");
        assertThat(CommandRunner.print(CommandRunner.run(
                        new NetworkLs(control, new FakeConfigNetworks()), session, "-qf", "name=^ron")))
                .isEmpty();
        assertThatThrownBy(() ->
                        CommandRunner.run(new NetworkLs(control, new FakeConfigNetworks()), session, "-qf", "name=["))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("'[' is not a regular expression");
        Outcome.Objects inspected = (Outcome.Objects)
                CommandRunner.run(new NetworkInspect(control, new FakeConfigNetworks()), session, "back");
        assertThat(inspected.objects().get(0))
                .containsEntry("Name", "back")
                .containsEntry("Id", "netback")
                .containsEntry("Driver", "bridge")
                .containsEntry("Scope", "swarm");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new NetworkRm(control, new FakeConfigNetworks()), session, "back", "gone")))
                .isEqualTo("back\nError: no such network: gone");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new NetworkRm(control, new FakeConfigNetworks()), session, "-f", "gone")))
                .isEmpty();
    }

    @Test
    void checkReportsEachProblemOnce() {
        control.nodes.add(Fakes.node("a", "alpha", true));
        control.nodes.add(Fakes.node("b", "beta", false));
        control.nodes.add(Fakes.node("c", "gamma", false));
        control.paths.add(path("a", "b")
                .setReached(true)
                .setMtu(1450)
                .setRoundTripNanos(420_000)
                .setNames(true)
                .build());
        assertThat(CommandRunner.print(CommandRunner.run(new NetworkCheck(control), session, "front")))
                .isEqualTo("""
                        FROM   TO    REACHED  MTU   ROUND TRIP  NAMES
                        alpha  beta  yes      1450  0.42 ms     yes""");
        control.paths.add(path("a", "c").setTrouble("a firewall").build());
        control.paths.add(path("b", "c").setTrouble("a firewall").build());
        assertThat(CommandRunner.print(CommandRunner.run(new NetworkCheck(control), session, "front")))
                .endsWith("\nError: alpha to gamma, beta to gamma: a firewall");
    }

    private static NetworkPath.Builder path(String from, String to) {
        return NetworkPath.newBuilder().setFromNode(from).setToNode(to);
    }

    @Test
    void removeWaitsForStoppingTasks() {
        create("front");
        control.networksInUseBriefly.add("front");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new NetworkRm(control, new FakeConfigNetworks()), session, "front")))
                .isEqualTo("front");
        assertThat(control.networks).isEmpty();
    }

    @Test
    void connectsAndDisconnectsContainer() {
        create("--attachable", "front");
        List<String> asked = new ArrayList<>();
        List<ContainerNetworks> engine = List.of(new ContainerNetworks() {
            @Override
            public void connect(
                    NetworkDescription network,
                    String driver,
                    String container,
                    List<String> addresses,
                    List<String> aliases) {
                asked.add(container + " to " + network.name() + " (" + driver + ") " + addresses + " " + aliases);
            }

            @Override
            public void disconnect(NetworkDescription network, String container, boolean force) {
                asked.add(container + " from " + network.name() + " " + force);
            }

            @Override
            public void awaitNetwork(NetworkDescription network, String driver) {
                asked.add("wait for " + network.name());
            }

            @Override
            public List<String> containers() {
                return List.of("db");
            }
        });
        String[] line = {"--ip", "10.0.0.7", "--ip6", "fd20::7", "--alias", "sql", "front", "db"};
        CommandRunner.run(new NetworkConnect(control, engine), session, line);
        CommandRunner.run(new NetworkDisconnect(control, engine), session, "-f", "front", "db");
        assertThat(asked).containsExactly("db to front (bridge) [10.0.0.7, fd20::7] [sql]", "db from front true");

        assertThatThrownBy(() -> CommandRunner.run(new NetworkConnect(control, List.of()), session, "front", "db"))
                .hasMessage("this host has no Docker Engine");
        control.networks.add(Network.newBuilder()
                .setId("closed")
                .setSpansSwarm(true)
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("closed")))
                .build());
        assertThatThrownBy(() -> CommandRunner.run(new NetworkConnect(control, engine), session, "closed", "db"))
                .hasMessage("cannot connect a container to network closed: the network is not attachable");
        assertThatThrownBy(() ->
                        CommandRunner.run(new NetworkConnect(control, engine), session, "--link", "x", "front", "db"))
                .hasMessage("--link isn't supported yet");
    }

    @Test
    void assignsAddressesToContainingSubnet() {
        create(
                "--subnet=10.5.0.0/16,fd00::/64",
                "--gateway=fd00::1",
                "--ip-range=fd00::/80,10.5.1.0/24",
                "--aux-address=router=10.5.0.9",
                "--aux-address=router=fd00::9",
                "front");
        assertThat(control.networks.get(0).getSpec().getIpam().getConfigsList())
                .containsExactly(
                        IPAMConfig.newBuilder()
                                .setFamily(IPAMConfig.AddressFamily.IPV4)
                                .setSubnet("10.5.0.0/16")
                                .setRange("10.5.1.0/24")
                                .putReserved("router", "10.5.0.9")
                                .build(),
                        IPAMConfig.newBuilder()
                                .setFamily(IPAMConfig.AddressFamily.IPV6)
                                .setSubnet("fd00::/64")
                                .setGateway("fd00::1")
                                .setRange("fd00::/80")
                                .putReserved("router", "fd00::9")
                                .build());
        assertThatThrownBy(() -> create("--subnet=10.5.0.0/16", "--gateway=10.5.0.1", "--gateway=10.5.0.2", "x"))
                .hasMessage("subnet 10.5.0.0/16 can have only one --gateway");
    }

    @Test
    void acceptsUnsupportedFlagsWithDefaultValue() {
        create("--ipv4", "--ipam-driver", "default", "--config-only=false", "front");
        assertThat(control.networks).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--ipam-driver=x", "--ipam-opt=a=b", "--ipv4=false"})
    void rejectsUnsupportedFlags(String flag) {
        assertThatThrownBy(() -> create(flag, "front")).hasMessage(flag.split("=")[0] + " isn't supported yet");
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> create("--scope", "global", "x"))
                .hasMessage("'global' is not the scope of bridge networks: omit --scope");
        assertThatThrownBy(() -> create("--gateway", "10.0.0.1", "x")).hasMessageContaining("needs a --subnet");
        assertThatThrownBy(() -> create("-d", "overlay", "--scope", "local", "x"))
                .hasMessage("'local' is not the scope of overlay networks: omit --scope");
        assertThatThrownBy(() -> create("--aux-address", "a=10.0.0.1", "x")).hasMessageContaining("needs a --subnet");
        assertThatThrownBy(() -> create("-o", "=v", "x")).hasMessageContaining("the key is missing");
        assertThatThrownBy(() -> create(new String[0])).hasMessageContaining("NETWORK");
    }

    @Test
    void configurationStaysOnThisHost() {
        ConfigNetworks configs = new FakeConfigNetworks();
        CommandRunner.run(new NetworkCreate(control, configs, List.of()), session, "--config-only", "eth");
        create("-d", "macvlan", "--config-from", "eth", "lan");

        assertThat(control.networks)
                .extracting(network -> network.getSpec().getNetwork())
                .containsExactly("eth");
        assertThat(CommandRunner.print(CommandRunner.run(new NetworkLs(control, configs), session)))
                .containsPattern("eth +null +local")
                .containsPattern("lan +macvlan +swarm");
        CommandRunner.run(new NetworkRm(control, configs), session, "eth");
        assertThat(configs.list()).isEmpty();
    }

    @Test
    void unreachableEngineDoesNotCountAsAMissingNetwork(@TempDir Path directory) {
        ConfigNetworks configs = new EngineConfigNetworks(
                control,
                new NodeConfig(
                        "1",
                        directory,
                        "host",
                        new InetSocketAddress(0),
                        NodeConfig.RuntimeChoice.DOCKER,
                        Optional.of("unix://" + directory.resolve("missing")),
                        Map.of(),
                        NodeConfig.LogLevel.INFO));
        CommandRunner.run(new NetworkCreate(control, configs, List.of()), session, "back");

        for (String flag : List.of("--force", "--if-exists")) {
            assertThatThrownBy(() -> CommandRunner.run(new NetworkRm(control, configs), session, flag, "eth"))
                    .hasMessageContaining("Docker Engine");
        }
        assertThat(CommandRunner.print(CommandRunner.run(new NetworkLs(control, configs), session)))
                .contains("back");
        CommandRunner.run(new NetworkRm(control, configs), session, "back");
        assertThat(control.networks).isEmpty();
    }
}
