package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import org.junit.jupiter.api.Test;
import org.skep.docker.api.http.ApiVersion;
import org.skep.protocol.HostAccess;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;

class ExtensionFieldMergerTest {

    private static ServiceSpec.Builder dockerFields() {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getReplicatedBuilder().setReplicas(1);
        spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
        spec.getEndpointBuilder().addPorts(port(80)).addPorts(port(81));
        return spec;
    }

    private static PortConfig.Builder port(int target) {
        return PortConfig.newBuilder().setTargetPort(target);
    }

    private static ServiceSpec currentSpec() {
        ServiceSpec.Builder spec = dockerFields();
        spec.addDependsOn(ServiceDependency.newBuilder().setService("db"));
        spec.getTaskBuilder().getPlacementBuilder().setStrategy("binpack");
        spec.getTaskBuilder()
                .getContainerBuilder()
                .setHost(HostAccess.newBuilder().setPrivileged(true));
        spec.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistry("example.com");
        spec.getEndpointBuilder().setPorts(1, port(81).setHostIp("127.0.0.1"));
        spec.getUpdateBuilder()
                .setParallelism(2)
                .setMaxWait(Duration.newBuilder().setSeconds(60));
        return spec.build();
    }

    @Test
    void preservesExtensionFields() {
        ServiceSpec.Builder sent = dockerFields();
        sent.getUpdateBuilder().setParallelism(2);
        assertThat(ExtensionFieldMerger.merge(currentSpec(), sent.build())).isEqualTo(currentSpec());
    }

    @Test
    void preservesPortOnTwoHostAddresses() {
        ServiceSpec.Builder currentSpec = ServiceSpec.newBuilder();
        currentSpec
                .getEndpointBuilder()
                .addPorts(port(80).setHostIp("127.0.0.1"))
                .addPorts(port(80).setHostIp("10.99.0.1"));
        ServiceSpec.Builder sent = ServiceSpec.newBuilder();
        sent.getEndpointBuilder().addPorts(port(80)).addPorts(port(80));

        assertThat(ExtensionFieldMerger.merge(currentSpec.build(), sent.build()))
                .isEqualTo(currentSpec.build());
    }

    @Test
    void appliesClientChanges() {
        ServiceSpec.Builder sent = dockerFields();
        sent.getGlobalBuilder();
        sent.getEndpointBuilder().setPorts(1, port(8081));

        ServiceSpec kept = ExtensionFieldMerger.merge(currentSpec(), sent.build());

        assertThat(kept.hasGlobal()).isTrue();
        assertThat(kept.getEndpoint().getPorts(1)).isEqualTo(port(8081).build());
        assertThat(kept.hasUpdate()).as("a removed update config stays removed").isFalse();
        assertThat(kept.getDependsOnList()).hasSize(1);
    }

    @Test
    void onlyClientsThatKnowSwapClearIt() {
        ServiceSpec.Builder current = ServiceSpec.newBuilder();
        current.getTaskBuilder().getResourcesBuilder().getSwapBytesBuilder().setValue(1);
        ServiceSpec requested = ServiceSpec.getDefaultInstance();

        assertThat(ExtensionFieldMerger.merge(current.build(), requested, new ApiVersion(1, 51)))
                .isEqualTo(current.build());
        assertThat(ExtensionFieldMerger.merge(current.build(), requested, new ApiVersion(1, 52)))
                .isEqualTo(requested);
    }
}
