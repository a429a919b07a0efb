package org.skep.shell.commands.info;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.api.network.HostNetworking;
import org.skep.api.node.NodeConfig;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.control.Managers;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeSwarm;

class SystemInfoTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();
    private final NodeConfig config = new NodeConfig(
            "0.1.0",
            Path.of("/var/lib/skep"),
            "host1",
            new InetSocketAddress("127.0.0.1", 8022),
            NodeConfig.RuntimeChoice.AUTO,
            Optional.empty(),
            Map.of("rack", "r1"),
            NodeConfig.LogLevel.INFO);

    @Test
    void showsSwarmSection() {
        control.nodes.add(Fakes.node());
        control.nodes.add(Fakes.node("node2aaaaaaaaaaaaaaaaaaaa", "host2", false));
        assertThat(CommandRunner.print(CommandRunner.run(
                        new SystemInfo(control, new FakeSwarm(), config, new FakeFeatures(), List.of()), session)))
                .startsWith(
                        "Server:\n Name: host1\n Server Version: 0.1.0\n Runtime: process\n Runtime Setting: auto (the detected runtime is kept")
                .endsWith("""
                         Swarm: active
                          NodeID: node1aaaaaaaaaaaaaaaaaaaa
                          Is Manager: true
                          ClusterID: cluster1
                          Managers: 1
                          Nodes: 2
                          Default Address Pool: 10.0.0.0/8
                          SubnetSize: 24
                          Orchestration:
                           Task History Retention Limit: 5
                          Raft:
                           Snapshot Interval: 10000
                           Number of Old Snapshots to Retain: 0
                           Heartbeat Tick: 1
                           Election Tick: 10
                          Dispatcher:
                           Heartbeat Period: 5 seconds
                          CA Configuration:
                           Expiry Duration: 3 months
                           Force Rotate: 0
                          Autolock Managers: false
                          Root Rotation In Progress: false
                          Restrict Operators: false
                          Encrypt Ingress: false
                          Node Address: 10.0.0.1
                          Manager Addresses:
                           10.0.0.1:2377
                           10.0.0.2:2377
                         Labels:
                          rack=r1""".indent(1).stripTrailing());
    }

    @Test
    void showsManagerCapacity() {
        control.cluster.status = Managers.newBuilder()
                .setAnsweredBy("n")
                .setLeader("n")
                .setTerm(1)
                .setCommitIndex(1)
                .setAppliedIndex(1)
                .setCapacity(CapacityUsage.newBuilder()
                        .setUsedBytes(100 << 20)
                        .setLimitBytes(400 << 20)
                        .putManagerBytes("host1", 400 << 20)
                        .build())
                .build();

        assertThat(CommandRunner.print(CommandRunner.run(
                        new SystemInfo(control, new FakeSwarm(), config, new FakeFeatures(), List.of()), session)))
                .contains(
                        "  Manager Capacity:\n   Used: 100MiB (25%)\n   Limit: 400MiB\n   By Manager:\n    host1: 400MiB\n");
    }

    @Test
    void showsAddressWarning() {
        FakeSwarm swarm = new FakeSwarm();
        swarm.warning = "this host has lost its address";
        assertThat(CommandRunner.print(CommandRunner.run(
                        new SystemInfo(control, swarm, config, new FakeFeatures(), List.of()), session)))
                .contains("\n  Warning: this host has lost its address\n");
        Outcome.Objects json = (Outcome.Objects) CommandRunner.run(
                new SystemInfo(control, swarm, config, new FakeFeatures(), List.of()), session, "--format", "json");
        assertThat(json.objects().get(0)).containsEntry("Warnings", List.of("this host has lost its address"));
    }

    @Test
    void showsHostWarnings() {
        List<HostNetworking> host = List.of(() -> List.of("nft is missing"));
        assertThat(CommandRunner.print(CommandRunner.run(
                        new SystemInfo(control, new FakeSwarm().worker(), config, new FakeFeatures(), host), session)))
                .endsWith("\n Warnings:\n  nft is missing");
        Outcome.Objects json = (Outcome.Objects) CommandRunner.run(
                new SystemInfo(control, new FakeSwarm(), config, new FakeFeatures(), host),
                session,
                "--format",
                "json");
        assertThat(json.objects().get(0)).containsEntry("Warnings", List.of("nft is missing"));
    }

    @Test
    void showsWorkerStatus() {
        assertThat(CommandRunner.print(CommandRunner.run(
                        new SystemInfo(control, new FakeSwarm().worker(), config, new FakeFeatures(), List.of()),
                        session)))
                .contains("""
                        \sSwarm: active
                          NodeID: node1aaaaaaaaaaaaaaaaaaaa
                          Is Manager: false
                          Node Address: 10.0.0.1
                          Manager Addresses:
                           10.0.0.1:2377
                           10.0.0.2:2377
                        """);
        assertThat(CommandRunner.print(CommandRunner.run(
                        new SystemInfo(control, new FakeSwarm().locked(), config, new FakeFeatures(), List.of()),
                        session)))
                .contains(" Swarm: locked\n Labels:");
    }

    @Test
    void showsInactiveSwarm() {
        assertThat(CommandRunner.print(CommandRunner.run(
                        new SystemInfo(control, new FakeSwarm().inactive(), config, new FakeFeatures(), List.of()),
                        session)))
                .contains(" Swarm: inactive\n Labels:")
                .doesNotContain("NodeID");
    }

    @Test
    void providesDockerFieldsToTemplates() {
        control.nodes.add(Fakes.node());
        Outcome outcome = CommandRunner.run(
                new SystemInfo(control, new FakeSwarm(), config, new FakeFeatures(), List.of()),
                session,
                "--format",
                "json");
        assertThat(((Outcome.Objects) outcome).objects().get(0).get("Swarm").toString())
                .contains("LocalNodeState=active", "NodeID=" + Fakes.NODE, "Managers=1");
        assertThat(((Outcome.Objects) outcome).format())
                .as("one object, not a list of one")
                .isEqualTo("{{json .}}");
    }

    @Test
    void showsVersions() {
        assertThat(CommandRunner.print(CommandRunner.run(new VersionInfo(new FakeSwarm(), config), session)))
                .startsWith("Client:\n Version:               0.1.0\nServer:\n Version:               0.1.0\n")
                .contains(" Runtime:               process");
    }
}
