package org.skep.allocator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.allocator.AllocatorFixture.port;
import static org.skep.allocator.AllocatorFixture.publishing;
import static org.skep.allocator.AllocatorFixture.taskSpecOn;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Endpoint;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

/** Tests a service whose new revision has other ports and networks, and a pre-start step that has not completed. */
class PreStartAllocationTest {

    private final AllocatorFixture swarm = new AllocatorFixture(1);
    private Service old;

    @BeforeEach
    void createService() {
        swarm.network("ingress", spec -> spec.setIngress(true));
        swarm.network("front", "10.1.0.0/24");
        swarm.network("back", "10.2.0.0/24");
        swarm.service("web", publishing(port(8080, 80)).andThen(spec -> spec.setTask(taskSpecOn("front"))));
        old = swarm.service("web");
    }

    private Service.Builder updated() {
        Service.Builder web = old.toBuilder();
        publishing(port(9090, 3000)).accept(web.getSpecBuilder().setTask(taskSpecOn("back")));
        web.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
        web.getPreStartBuilder().setStep(1).setFailed(true);
        return web;
    }

    private Task replacementOfOldTask() {
        Task.Builder task = Task.newBuilder().setId("replacement").setServiceId("web");
        task.setSpec(old.getSpec().getTask()).setDesiredState(TaskState.RUNNING);
        task.setEndpoint(Endpoint.newBuilder().setSpec(old.getSpec().getEndpoint()));
        swarm.store.write(tx -> tx.create(task.build()));
        swarm.loops.settle();
        return swarm.findTask("replacement");
    }

    @Test
    void replacementOfAnOldTaskHasTheOldPortsAndNetworks() {
        swarm.write(updated().build());

        Task replacement = replacementOfOldTask();

        assertThat(replacement.getEndpoint().getPortsList()).containsExactly(port(8080, 80));
        assertThat(replacement.getNetworksList())
                .extracting(attachment -> attachment.getNetwork().getId())
                .containsExactly("ingress", "front");
    }

    @Test
    void serviceKeepsItsPortsAndVirtualIpsUntilTheStepsHaveCompleted() {
        swarm.write(updated().setRetainedSpec(old.getSpec()).build());
        assertThat(swarm.service("web").getEndpoint()).isEqualTo(old.getEndpoint());
        assertThat(replacementOfOldTask().getEndpoint()).isEqualTo(old.getEndpoint());

        Service.Builder completed = swarm.service("web").toBuilder();
        swarm.write(completed.clearPreStart().clearRetainedSpec().build());

        assertThat(swarm.service("web").getEndpoint().getPortsList()).containsExactly(port(9090, 3000));
        assertThat(swarm.virtualIps("web")).singleElement().asString().startsWith("10.2.0.");
    }
}
