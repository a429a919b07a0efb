package org.skep.backups;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.revision.StackRelease;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.UpdateHolds;

/** The services that tests deploy on a {@link SimulatedSwarm}. */
public final class SampleServices {

    /** The services of {@link #deployUnfinishedUpdates}. */
    public static final List<String> UNFINISHED = List.of("canary", "crash", "held", "step");

    private SampleServices() {}

    static Annotations inStack(String name) {
        return Annotations.newBuilder()
                .setName(name)
                .putLabels(Stacks.LABEL, SimulatedSwarm.STACK)
                .build();
    }

    /** Returns a service with one replica. */
    public static ServiceSpec.Builder service(String name, String image, String... volumes) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(inStack(name));
        spec.getReplicatedBuilder().setReplicas(1);
        ContainerSpec.Builder container =
                spec.getTaskBuilder().getContainerBuilder().setImage(image);
        for (String volume : volumes) {
            String target = "/data" + container.getMountsCount();
            container
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource(volume)
                    .setTarget(target);
        }
        return spec;
    }

    /** Leaves tasks of {@code app:1} running behind a canary, a crash, a failed step, and a dependency on that step. */
    public static void deployUnfinishedUpdates(SimulatedSwarm swarm) throws InterruptedException {
        deploy(swarm, "app:1", "true");
        assertThat(swarm.stacks
                        .history(SimulatedSwarm.STACK)
                        .get(0)
                        .getRelease()
                        .getResult())
                .isEqualTo(StackRelease.Result.SUCCEEDED);
        // After two failures, the previous revision has failed too.
        for (String image : List.of("app:2", "app:3")) {
            deploy(swarm, image, SimulatedAgents.FAILING_COMMAND);
            assertThat(List.of("crash", "step"))
                    .allSatisfy(name ->
                            assertThat(swarm.services.explain(name).toString()).contains("update paused"));
            assertThat(swarm.runningImages("canary")).containsExactlyInAnyOrder("app:1", image);
            assertThat(swarm.services.get("held")).matches(UpdateHolds::isHeld);
        }
    }

    private static void deploy(SimulatedSwarm swarm, String image, String command) throws InterruptedException {
        ServiceSpec.Builder canary = startFirst("canary", image);
        canary.getAnnotationsBuilder().putLabels(CheckedUpdates.CANARY_LABEL, "1");
        ServiceSpec.Builder crash = startFirst("crash", image);
        crash.getTaskBuilder().getContainerBuilder().addCommand(command);
        ServiceSpec.Builder step = startFirst("step", image);
        step.getTaskBuilder().addPreStartBuilder().addCommand(command);
        ServiceSpec.Builder held = startFirst("held", image);
        held.addDependsOnBuilder().setService("step");
        swarm.deploy(canary, crash, step, held);
    }

    private static ServiceSpec.Builder startFirst(String name, String image) {
        return service(name, image)
                .setUpdate(ServiceDefaults.UPDATE.toBuilder().setOrder(UpdateConfig.UpdateOrder.START_FIRST));
    }
}
