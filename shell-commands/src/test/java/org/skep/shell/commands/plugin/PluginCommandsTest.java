package org.skep.shell.commands.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.ShellCommand;
import org.skep.control.server.cluster.PluginValidator;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.daemon.MavenRepository;
import org.skep.protocol.Mount;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.extension.ControllerStatus;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.extension.SetPluginSettingsRequest;
import org.skep.protocol.extension.SettingStatus;
import org.skep.protocol.plugin.HostPlugin;

class PluginCommandsTest {

    private final MavenRepository repository = new MavenRepository(Optional.empty());
    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession()
            .file("scratch.jar", "org.example.scratch 1.0.0")
            .file("next.jar", "org.example.scratch 2.0.0")
            .file("notes.txt", "no jar at all");

    @BeforeEach
    void setUp() {
        control.pluginValidator = PluginValidator::check;
        control.nodes.add(Fakes.node());
        Node.Builder away = Fakes.node("node2aaaaaaaaaaaaaaaaaaaa", "host2", false).toBuilder();
        away.getStatusBuilder().setState(NodeStatus.State.DOWN);
        control.nodes.add(away.build());
    }

    private String run(ShellCommand command, String... words) {
        return CommandRunner.print(CommandRunner.run(command, session, words));
    }

    @Test
    void removesALibraryOnlyWithItsDependents() {
        session.file("lib.jar", "lib 1.0.0");
        run(new PluginInstall(control, control.plugins, repository), "lib.jar");
        run(new PluginInstall(control, control.plugins, repository), "--name", "scratch", "scratch.jar");
        control.plugins.dependents.put("lib", Set.of("org.example.scratch"));

        assertThat(run(new PluginInspect(control, control.plugins), "lib", "scratch"))
                .contains("RequiredBy=[scratch]", "Requires=[lib]");
        assertThatThrownBy(() -> run(new PluginRm(control, control.plugins), "lib"))
                .hasMessageContaining("needed by scratch");
        run(new PluginRm(control, control.plugins), "lib", "scratch");
        assertThat(control.plugins().list()).isEmpty();
    }

    @Test
    void installWaitsUntilThisNodeHasUninstalledRemovedPlugins() {
        control.plugins.uninstalling.addAll(List.of("old", "old"));

        assertThat(run(new PluginInstall(control, control.plugins, repository), "scratch.jar"))
                .contains("runs on");
    }

    @Test
    void installsListsUpdatesAndRemoves() {
        assertThat(run(new PluginInstall(control, control.plugins, repository), "--name", "scratch", "scratch.jar"))
                .isEqualTo("scratch 1.0.0 runs on 1 of 2 nodes");
        assertThat(run(new PluginLs(control))).isEqualTo("""
                ID            NAME     VERSION  DESCRIPTION  NODES
                plugin1aaaaa  scratch  1.0.0    Does it      1/2""");
        assertThat(run(new PluginPs(control), "scratch")).isEqualTo("""
                NODE   CURRENT STATE  ERROR
                host1  Running
                host2  Down           the node is down""");
        assertThat(run(new PluginInspect(control, control.plugins), "scratch"))
                .contains("Bundle=org.example.scratch", "CreatedAt=2026-11-20T11:59:00Z", "Hostname=host2");
        assertThat(run(new PluginUpdate(control, control.plugins, repository), "-d", "scratch", "next.jar"))
                .isEqualTo("scratch 2.0.0 is being installed on 2 nodes");
        assertThat(run(new PluginRm(control, control.plugins), "scratch")).isEqualTo("scratch");
        assertThat(control.plugins().list()).isEmpty();
    }

    @Test
    void repeatsInstallationAndRemoval() {
        run(
                new PluginInstall(control, control.plugins, repository),
                "--if-not-exists",
                "--name",
                "scratch",
                "scratch.jar");

        assertThat(run(
                        new PluginInstall(control, control.plugins, repository),
                        "--if-not-exists",
                        "--name",
                        "scratch",
                        "next.jar"))
                .isEqualTo("scratch 1.0.0 is already installed, and runs on 1 of 2 nodes");
        assertThat(session.stderr()).contains("differs in: the version, the file");
        assertThat(run(new PluginRm(control, control.plugins), "--if-exists", "other", "scratch"))
                .isEqualTo("scratch");
    }

    @Test
    void reportsFailedNodesWithReason() {
        control.plugins.problem = "it lacks a package";

        assertThatThrownBy(() -> run(new PluginInstall(control, control.plugins, repository), "scratch.jar"))
                .hasMessage("org.example.scratch 1.0.0 runs on 0 of 2 nodes; host1: it lacks a package");
        assertThatThrownBy(() ->
                        run(new PluginInstall(control, control.plugins, repository), "--if-not-exists", "scratch.jar"))
                .hasMessageContaining("host1: it lacks a package");
        assertThat(run(new PluginPs(control), "org.example.scratch"))
                .contains("host1  Failed         it lacks a package");
    }

    @Test
    void psAddsControllersOnlyToTheDefaultFormat() {
        run(new PluginInstall(control, control.plugins, repository), "--name", "scratch", "scratch.jar");
        ExtensionStatus status = ExtensionStatus.newBuilder()
                .addControllers(ControllerStatus.newBuilder()
                        .setName("sync")
                        .setState(ControllerStatus.State.BACKING_OFF)
                        .setFailures(2)
                        .setLastError("no route"))
                .setResources(3)
                .build();
        control.plugins.statuses.put("org.example.scratch", status);
        control.plugins.statuses.put("org.skep.jobs", status);

        assertThat(run(new PluginPs(control), "scratch"))
                .contains("host1  Running", "sync        Backing off    2         no route", "Resources: 3");
        assertThat(run(new PluginPs(control), "-q", "scratch")).doesNotContain("sync", "Resources");
        assertThat(run(new PluginPs(control), "org.skep.jobs")).startsWith("CONTROLLER");
    }

    @Test
    void setSendsValuesAndReadsSecretsFromStandardInput() {
        session.typing("https://example.test/key");

        run(new PluginSet(control), "alerts", "url=-", "filter=a=b", "--reset", "delay");

        assertThat(control.plugins.settingsRequests)
                .containsExactly(SetPluginSettingsRequest.newBuilder()
                        .setPlugin("alerts")
                        .putValues("url", "https://example.test/key")
                        .putValues("filter", "a=b")
                        .addResets("delay")
                        .build());
        assertThatThrownBy(() -> run(new PluginSet(control), "alerts", "confidential"))
                .hasMessage("a setting of plugin alerts has no name or no value");
    }

    @Test
    void setListsSettingsWithoutArguments() {
        control.plugins.statuses.put(
                "alerts",
                ExtensionStatus.newBuilder()
                        .addSettings(SettingStatus.newBuilder()
                                .setName("url")
                                .setSecret(true)
                                .setHelp("The URL"))
                        .build());

        assertThat(run(new PluginSet(control), "alerts")).endsWith("url   (secret)  no       The URL");
    }

    @Test
    void purgeDeletesTheDataOfTheBundle() {
        control.plugins.statuses.put("org.example.old", ExtensionStatus.getDefaultInstance());

        assertThat(run(new PluginPurge(control), "org.example.old")).isEqualTo("org.example.old");

        assertThat(control.plugins.statuses).isEmpty();
    }

    @Test
    void purgeAsksAtATerminal() {
        control.plugins.statuses.put("org.example.old", ExtensionStatus.getDefaultInstance());
        session.screen(80, 24).typing("n");

        assertThatThrownBy(() -> run(new PluginPurge(control), "org.example.old"))
                .hasMessageContaining("not confirmed");
        assertThat(control.plugins.statuses).hasSize(1);

        run(new PluginPurge(control), "--force", "org.example.old");
        assertThat(control.plugins.statuses).isEmpty();
    }

    @Test
    void rmAsksAtATerminalIfServicesUseADriver() {
        run(new PluginInstall(control, control.plugins, repository), "--name", "scratch", "scratch.jar");
        Node.Builder node = control.nodes.get(0).toBuilder();
        node.getDescriptionBuilder().getPluginsBuilder(0).addNetworkDrivers("vlan");
        control.nodes.set(0, node.build());
        Network.Builder network = Network.newBuilder().setId("net1");
        network.getSpecBuilder().getDriverConfigBuilder().setName("vlan");
        control.networks.add(network.build());
        Service.Builder web = Fakes.service("web", 1).toBuilder();
        web.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("net1");
        control.services.addAll(List.of(web.build(), Fakes.service("other", 1)));
        session.screen(80, 24).typing("n");

        assertThatThrownBy(() -> run(new PluginRm(control, control.plugins), "scratch"))
                .hasMessageContaining("not confirmed");

        assertThat(session.stderr()).contains("Network driver vlan is used by service web. ");
        assertThat(control.plugins().list()).hasSize(1);
    }

    @Test
    void updateWarnsAboutARemovedDriverAndAWaitingComponent() {
        Service.Builder db = Fakes.service("db", 1).toBuilder();
        db.getSpecBuilder()
                .getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .getVolumeOptionsBuilder()
                .getDriverConfigBuilder()
                .setName("dir");
        control.services.add(db.build());
        control.plugins.report = HostPlugin.newBuilder().addVolumeDrivers("dir").build();
        run(new PluginInstall(control, control.plugins, repository), "--name", "scratch", "scratch.jar");
        assertThat(session.stderr()).isEmpty();
        control.plugins.report = HostPlugin.newBuilder()
                .setWaitingComponents(1)
                .setWaitingReason("Sync is waiting for a service")
                .build();

        run(new PluginUpdate(control, control.plugins, repository), "scratch", "next.jar");

        assertThat(session.stderr())
                .contains(
                        "No node has started all components: Sync is waiting for a service",
                        "scratch 2.0.0 lacks a driver. Volume driver dir is used by service db.");
    }

    @Test
    void newRejectsInvalidArguments() {
        assertThatThrownBy(() -> run(new PluginNew(), "disk", "mine")).hasMessageContaining("kind \"disk\"");
        for (String name : List.of("../up", "Mine", "local")) {
            assertThatThrownBy(() -> run(new PluginNew(), "volume", name))
                    .hasMessageContaining("name \"" + name + "\"");
        }
    }

    @Test
    void rejectsFileThatIsNotABundle() {
        assertThatThrownBy(() -> run(new PluginInstall(control, control.plugins, repository), "notes.txt"))
                .hasMessage("notes.txt is not a bundle: it is not a jar file");
        assertThat(control.plugins().list()).isEmpty();
        assertThatThrownBy(() -> run(new PluginUpdate(control, control.plugins, repository), "gone", "next.jar"))
                .hasMessage("no such plugin: gone");
    }
}
