package org.skep.shell.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.ShellCommand;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Service;
import org.skep.protocol.control.ControlGrpc;
import org.skep.shell.commands.completion.StrategyNames;
import org.skep.shell.commands.config.ConfigRm;
import org.skep.shell.commands.network.NetworkCreate;
import org.skep.shell.commands.network.NetworkRm;
import org.skep.shell.commands.node.NodeRm;
import org.skep.shell.commands.secret.SecretCreate;
import org.skep.shell.commands.secret.SecretRm;
import org.skep.shell.commands.service.ServiceCreate;
import org.skep.shell.commands.service.ServiceRm;
import org.skep.shell.commands.swarm.SwarmInit;
import org.skep.shell.commands.swarm.SwarmJoin;
import org.skep.shell.commands.testing.FakeConfigNetworks;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeSwarm;
import org.skep.shell.commands.volume.VolumeCreate;
import org.skep.shell.commands.volume.VolumeRm;

/** {@code --if-not-exists} and {@code --if-exists}. */
class RepeatedScriptTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session =
            new FakeSession().file("old", "hush").file("new", "quiet").file("empty", "");

    private String run(ShellCommand command, String line) {
        return CommandRunner.print(CommandRunner.run(command, session, line.split(" ")));
    }

    private ServiceCreate serviceCreate() {
        return new ServiceCreate(control, List::of, new StrategyNames());
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "empty"})
    void keepsSecretAndShowsNoValue(String otherFile) {
        String id = run(new SecretCreate(control), "--if-not-exists key old");
        assertThat(run(new SecretCreate(control), "--if-not-exists key old")).isEqualTo(id);
        assertThat(session.stderr()).isEmpty();

        assertThat(run(new SecretCreate(control), "--if-not-exists -l a=b key " + otherFile))
                .isEqualTo(id);

        assertThat(session.stderr())
                .contains("secret key already exists and was not changed, but differs in: content, --label")
                .doesNotContain("hush", "quiet");
        assertThat(control.secrets.all).hasSize(1);
        assertThat(control.secrets.calls).containsOnly("relabel secret1 {}");
    }

    @Test
    void keepsNetworkAndVolume() {
        for (int i = 0; i < 2; i++) {
            run(
                    new NetworkCreate(control, new FakeConfigNetworks(), List.of()),
                    "--if-not-exists -d overlay --subnet 10.5.0.0/16 back");
            run(new VolumeCreate(control), "--if-not-exists --label a=b data");
        }
        assertThat(session.stderr()).isEmpty();

        run(new NetworkCreate(control, new FakeConfigNetworks(), List.of()), "--if-not-exists --internal back");
        run(new VolumeCreate(control), "--if-not-exists --relocate wait data");

        assertThat(session.stderr()).contains("--driver, subnets, --internal", "--label, --relocate");
        assertThat(control.networks).hasSize(1);
        assertThat(control.volumes).hasSize(1);
    }

    @Test
    void serviceIsComparedWithoutThePartsThatTheSwarmAdds() {
        run(serviceCreate(), "-d --name web --secret key --no-resolve-image app:1");
        Service.Builder stored = control.services.remove(0).toBuilder();
        ContainerSpec.Builder container =
                stored.getSpecBuilder().getTaskBuilder().getContainerBuilder();
        container.setImage("app:1@sha256:" + "a".repeat(64));
        container
                .getSecretsBuilder(0)
                .setSecretId("s1")
                .getFileBuilder()
                .setName("key")
                .setUid("0")
                .setGid("0")
                .setMode(0444);
        control.services.add(stored.build());

        assertThat(run(serviceCreate(), "-d --if-not-exists --name web --secret key app:1"))
                .isEqualTo(stored.getId());
        assertThat(session.stderr()).isEmpty();

        run(serviceCreate(), "-d --if-not-exists --name web --secret key -e TOKEN=hush app:2");
        assertThat(session.stderr()).contains("app:2", "TOKEN").doesNotContain("hush");
        assertThat(control.services).containsExactly(stored.build());
    }

    @Test
    void randomNamesCannotRepeat() {
        assertThatThrownBy(() -> run(serviceCreate(), "--if-not-exists app")).hasMessageContaining("requires --name");
        assertThatThrownBy(() -> run(new VolumeCreate(control), "--if-not-exists"))
                .hasMessageContaining("requires the name");
    }

    @Test
    void keepsSwarm() {
        FakeSwarm swarm = new FakeSwarm().inactive();
        assertThat(run(new SwarmInit(swarm, control), "--if-not-exists")).startsWith("Swarm initialized");
        swarm.creation = null;

        assertThat(run(new SwarmInit(swarm, control), "--if-not-exists --advertise-addr 10.0.0.1"))
                .contains("already part of a swarm");
        assertThat(session.stderr()).isEmpty();

        run(new SwarmInit(swarm, control), "--if-not-exists --autolock --advertise-addr 10.0.0.10");
        assertThat(session.stderr()).contains("differs in: --autolock, --advertise-addr");
        assertThat(swarm.creation).isNull();
    }

    @Test
    void removesOnlyTheObjectsThatExist() {
        control.services.add(Fakes.service("web", 1));
        assertThat(run(new ServiceRm(control), "--if-exists gone web web")).isEqualTo("web");
        assertThat(control.services).isEmpty();

        for (ShellCommand command : List.of(
                new SecretRm(control),
                new ConfigRm(control),
                new NetworkRm(control, new FakeConfigNetworks()),
                new VolumeRm(control),
                new NodeRm(control, new FakeFeatures()))) {
            assertThat(run(command, "--if-exists gone")).isEmpty();
        }
        assertThat(run(new SecretRm(control), "gone")).contains("no such secret");
    }

    @Test
    void reportsThatAnotherObjectIsMissing() {
        control.services.add(Fakes.service("web", 1));
        control.leader.onChange(ControlGrpc.getRemoveServiceMethod(), request -> {
            throw SkepException.user(ErrorCodes.NOT_FOUND, "no such node: host2", "");
        });

        assertThat(run(new ServiceRm(control), "--if-exists web")).isEqualTo("Error: no such node: host2");
    }

    @Test
    void missingNameIsNotTakenForThePrefixOfAnId() {
        ObjectLookup<String> resolvesEveryPrefix = new ObjectLookup<>(reference -> "web", name -> name);

        assertThat(resolvesEveryPrefix.exists("db", session)).isFalse();
        assertThat(resolvesEveryPrefix.exists("web", session)).isTrue();
        assertThat(resolvesEveryPrefix.exists("db3kq0z81xw7", session)).isTrue();
        assertThat(session.stderr().lines()).singleElement().asString().startsWith("Warning: db was skipped");
    }

    @Test
    void warnsAboutAShortPrefixOfAnId() {
        control.nodes.add(Fakes.node("x7k2m9q4", "host9", false));

        run(new NodeRm(control, new FakeFeatures()), "--if-exists x7k gone");

        assertThat(session.stderr()).contains("x7k was skipped", "6 characters").doesNotContain("gone");
        assertThat(control.nodes).anyMatch(node -> node.getId().equals("x7k2m9q4"));
    }

    @Test
    void secondJoinChangesNothing() {
        FakeSwarm swarm = new FakeSwarm();

        assertThat(run(new SwarmJoin(swarm), "--if-not-exists --token t 10.0.0.2"))
                .contains("already part of a swarm");
        assertThat(session.stderr()).isEmpty();
        run(new SwarmJoin(swarm), "--if-not-exists --token t 10.9.9.9");
        assertThat(session.stderr()).contains("10.9.9.9:2377 is not one of its managers");
        assertThat(swarm.admission).isNull();

        run(new SwarmJoin(swarm.inactive()), "--if-not-exists --timeout 5m --token t 10.0.0.2");
        assertThat(swarm.admission.manager().toString()).isEqualTo("10.0.0.2:2377");
        assertThat(swarm.admission.timeout()).contains(Duration.ofMinutes(5));
    }
}
