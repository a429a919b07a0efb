package org.skep.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.TaskSpec;

class PreStartSpecsTest {

    private final TaskSpec.Builder service = TaskSpec.newBuilder();
    private final PreStartStep.Builder step = PreStartStep.newBuilder().addCommand("./migrate");

    PreStartSpecsTest() {
        ContainerSpec.Builder container = service.getContainerBuilder();
        container.setImage("registry.test/shop:1").addCommand("serve").addArgs("--port");
        container.setUser("app").setDir("/app").addAllEnv(List.of("A=1", "B=2"));
        container.getPullOptionsBuilder().setRegistry("registry.test");
        container.addMountsBuilder().setSource("data").setTarget("/data");
        container.addSecretsBuilder().setSecretName("password");
    }

    private TaskSpec derive() {
        return PreStartSpecs.of(service.build(), step.build());
    }

    @Test
    void inheritsImageEnvironmentVolumesAndSecrets() {
        step.addAllEnv(List.of("B=3", "C=4"));

        ContainerSpec container = derive().getContainer();

        assertThat(container.getImage()).isEqualTo("registry.test/shop:1");
        assertThat(container.getCommandList()).isEmpty();
        assertThat(container.getArgsList()).containsExactly("./migrate");
        assertThat(container.getEnvList()).containsExactly("A=1", "B=3", "C=4");
        assertThat(container.getUser()).isEqualTo("app");
        assertThat(container.getDir()).isEqualTo("/app");
        assertThat(container.getMountsCount()).isEqualTo(1);
        assertThat(container.getSecretsCount()).isEqualTo(1);
        assertThat(container.hasPullOptions()).isTrue();
        assertThat(container.hasHost()).isFalse();
    }

    @Test
    void otherImageGetsNeitherUserNorCredentials() {
        step.setImage("busybox").setPrivileged(true);

        ContainerSpec container = derive().getContainer();

        assertThat(container.getImage()).isEqualTo("busybox:latest");
        assertThat(container.getUser()).isEmpty();
        assertThat(container.getDir()).isEmpty();
        assertThat(container.hasPullOptions()).isFalse();
        assertThat(container.getHost().getPrivileged()).isTrue();
    }

    @Test
    void takesNoAddressesResourcesOrTrafficFromReplicas() {
        service.addNetworksBuilder().setTarget("n1").addAliases("web").addAddresses("10.0.0.9");
        service.getResourcesBuilder().getReservationsBuilder().setMemoryBytes(1);
        service.getResourcesBuilder().getLimitsBuilder().setMemoryBytes(2);
        service.getPlacementBuilder().setMaxReplicas(1).addConstraints("node.role==worker");
        service.getContainerBuilder().putLabels("traefik.enable", "true");
        service.getContainerBuilder().putLabels("com.docker.stack.namespace", "shop");

        TaskSpec spec = derive();

        assertThat(spec.getNetworks(0).getTarget()).isEqualTo("n1");
        assertThat(spec.getNetworks(0).getAliasesList()).isEmpty();
        assertThat(spec.getNetworks(0).getAddressesList()).isEmpty();
        assertThat(spec.getResources().hasReservations()).isFalse();
        assertThat(spec.getResources().getLimits().getMemoryBytes()).isEqualTo(2);
        assertThat(spec.getPlacement().getMaxReplicas()).isZero();
        assertThat(spec.getPlacement().getConstraintsList()).containsExactly("node.role==worker");
        assertThat(spec.getContainer().getLabelsMap()).containsOnlyKeys("com.docker.stack.namespace");
        assertThat(spec.getContainer().getHealthcheck().getTestList()).containsExactly("NONE");
    }

    @Test
    void keepsTheOptOutFromTheLogArchive() {
        service.getContainerBuilder().putLabels("org.skep.log-archive", "false");

        assertThat(derive().getContainer().getLabelsMap()).containsEntry("org.skep.log-archive", "false");
    }
}
