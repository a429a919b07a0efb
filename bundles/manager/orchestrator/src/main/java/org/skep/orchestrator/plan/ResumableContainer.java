package org.skep.orchestrator.plan;

import java.util.Optional;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskOrBuilder;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.TaskSpec;

/**
 * Finds the container of a temporarily stopped task ({@code Task.resting}), so that the slot's next task can restart
 * that container instead of creating a new container.
 */
final class ResumableContainer {

    private ResumableContainer() {}

    /** Returns the ID of the previous task's container, if the next task would get an identical container. */
    static Optional<String> find(Task previous, TaskOrBuilder next) {
        boolean reusable = previous.getResting()
                && TaskStates.hasEnded(previous)
                && withoutForceUpdate(previous.getSpec()).equals(withoutForceUpdate(next.getSpec()))
                && previous.getEndpoint().getSpec().equals(next.getEndpoint().getSpec())
                && TaskPorts.of(previous.getServiceAnnotations()).equals(TaskPorts.of(next.getServiceAnnotations()))
                && previous.getNetworksList().stream()
                        .noneMatch(attachment -> attachment.getNetwork().getSpansSwarm())
                && !hasTaskScopedResources(previous.getSpec().getContainer());
        return Optional.of(previous.getStatus().getContainer().getContainerId())
                .filter(container -> reusable && !container.isEmpty());
    }

    private static TaskSpec withoutForceUpdate(TaskSpec spec) {
        return spec.toBuilder().clearForceUpdate().build();
    }

    /** Secrets and configs are removed with their task, so a container that uses them cannot be reused. */
    private static boolean hasTaskScopedResources(ContainerSpec container) {
        return container.getSecretsCount() + container.getConfigsCount() > 0;
    }
}
