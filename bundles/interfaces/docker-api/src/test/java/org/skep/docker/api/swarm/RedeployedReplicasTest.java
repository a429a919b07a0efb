package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.control.Stacks;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

/** Tests updates of a service that the user created with two replicas, and that a plug-in scaled to five. */
class RedeployedReplicasTest {

    private static final String OPTION = "skep.autoscale";

    private static ServiceSpec spec(long replicas, String... labels) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getReplicatedBuilder().setReplicas(replicas);
        for (String label : labels) {
            spec.getAnnotationsBuilder().putLabels(label, "value");
        }
        return spec.build();
    }

    private static long replicasAfterUpdate(long replicas, String... labels) {
        return replicasAfterUpdate(Map.of(), replicas, labels);
    }

    private static long replicasAfterUpdate(Map<String, Object> json, long replicas, String... labels) {
        Service.Builder service = Service.newBuilder().setSpec(spec(5, OPTION, Stacks.LABEL));
        service.getManagedReplicasBuilder().setOptionLabel(OPTION).setDeclared(2);
        ServiceSpec updated =
                RedeployedReplicas.keepManagedCount(service.build(), spec(replicas, labels), JsonValue.of(json));
        return updated.getReplicated().getReplicas();
    }

    @Test
    void keepsTheCountIfTheFileIsUnchanged() {
        assertThat(replicasAfterUpdate(2, OPTION, Stacks.LABEL)).isEqualTo(5);
    }

    @Test
    void appliesAChangedCount() {
        assertThat(replicasAfterUpdate(3, OPTION, Stacks.LABEL)).isEqualTo(3);
    }

    @Test
    void appliesTheCountIfTheOptionIsRemoved() {
        assertThat(replicasAfterUpdate(2, Stacks.LABEL)).isEqualTo(2);
    }

    @Test
    void appliesTheCountOutsideAStack() {
        assertThat(replicasAfterUpdate(2, OPTION)).isEqualTo(2);
    }

    @Test
    void scalesToTheCountOfTheFile() {
        Map<String, Object> inspected = Map.of("TaskTemplate", Map.of("Runtime", "container"));
        assertThat(replicasAfterUpdate(inspected, 2, OPTION, Stacks.LABEL)).isEqualTo(2);
    }
}
