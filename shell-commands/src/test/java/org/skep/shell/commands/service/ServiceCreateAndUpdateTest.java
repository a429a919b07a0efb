package org.skep.shell.commands.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.shell.commands.service.ServiceFlagRunner.with;

import org.junit.jupiter.api.Test;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.ServiceSpec;

/** Tests what {@code service create} and {@code service update} do besides applying their flags to a spec. */
class ServiceCreateAndUpdateTest {

    private final ServiceFlagRunner lines = new ServiceFlagRunner();

    @Test
    void printsTheWarningsOfTheLeader() {
        lines.control.serviceWarnings.add("network front does not span hosts");

        lines.created("img");

        assertThat(lines.session.stderr()).isEqualTo("warning: network front does not span hosts\n");
    }

    @Test
    void changesNetworkAttachment() {
        networks("front");
        ServiceSpec spec = with(s -> s.getTaskBuilder().addNetworksBuilder().setTarget("id-front"));
        assertThat(lines.updated(spec, "--network-add", "front")).isEqualTo(spec);
        assertThatThrownBy(() -> lines.updated(spec, "--network-add", "name=front,alias=www"))
                .hasMessage("service is already attached to network front");
        assertThat(lines.updated(spec, "--network-rm", "front", "--network-add", "name=front,alias=www")
                        .getTask()
                        .getNetworks(0)
                        .getAliasesList())
                .containsExactly("www");
    }

    @Test
    void createsNothingIfAFlagDoesNotFitTheMode() {
        assertThatThrownBy(() -> lines.created("--mode", "global-job", "--replicas", "2", "img"))
                .hasMessageContaining("--replicas can only be used with a replicated service");
        assertThat(lines.control.services).isEmpty();
    }

    @Test
    void rejectsReplicasForGlobalService() {
        ServiceSpec global = with(s -> s.getGlobalBuilder());
        assertThatThrownBy(() -> lines.updated(global, "--replicas", "2"))
                .hasMessageContaining("--replicas can only be used with a replicated service");
    }

    @Test
    void completesAvailableStrategies() {
        assertThat(CommandRunner.commandLine(lines.create())
                        .getCommandSpec()
                        .optionsMap()
                        .get("--placement-strategy")
                        .completionCandidates())
                .containsExactly("binpack", "spread");
    }

    @Test
    void rollbackFlagRollsBack() {
        lines.updated(Fakes.spec("web", 1), "--rollback");
        assertThat(lines.control.rolledBack).hasSize(1);
        assertThatThrownBy(() -> lines.updated(Fakes.spec("web", 1), "--rollback", "--image", "x"))
                .hasMessageContaining("--rollback cannot be combined");
    }

    @Test
    void retriesOnVersionConflict() {
        lines.control.conflicts = 3;
        assertThat(lines.updated(Fakes.spec("web", 1), "--replicas", "4")
                        .getReplicated()
                        .getReplicas())
                .isEqualTo(4);
        lines.control.conflicts = 99;
        assertThatThrownBy(() -> lines.updated(Fakes.spec("web", 1), "--replicas", "4"))
                .hasMessage("update out of sequence");
    }

    private void networks(String... names) {
        for (String name : names) {
            lines.control.networks.add(Network.newBuilder()
                    .setId("id-" + name)
                    .setSpec(NetworkSpec.newBuilder()
                            .setAnnotations(Annotations.newBuilder().setName(name))
                            .setDriverConfig(Driver.newBuilder().setName("bridge")))
                    .build());
        }
    }
}
