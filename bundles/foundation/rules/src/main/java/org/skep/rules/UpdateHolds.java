package org.skep.rules;

import java.util.List;
import java.util.stream.Collectors;
import org.skep.protocol.AwaitedSteps;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;

/**
 * Reads and changes the state that keeps a service on its previous revision until pre-start steps have completed. A
 * service is held if the steps belong to a dependency.
 */
public final class UpdateHolds {

    private UpdateHolds() {}

    public static boolean isHeld(Service service) {
        return service.getHeldByCount() > 0;
    }

    /** Returns whether no task may be created from the current specification. */
    public static boolean keepsPreviousRevision(Service service) {
        return isHeld(service) || PreStartSteps.isUnfinished(service);
    }

    /** Like {@link #keepsPreviousRevision}, but ignores the steps of a service without replicas, which do not run. */
    public static boolean waitsForSteps(Service service) {
        return isHeld(service) || PreStartSteps.isBlocking(service);
    }

    /** Identifies the steps of the dependency's current specification. */
    public static AwaitedSteps stepsOf(Service dependency) {
        return AwaitedSteps.newBuilder()
                .setService(dependency.getSpec().getAnnotations().getName())
                .setDigest(PreStartSteps.digest(dependency.getSpec()))
                .build();
    }

    /** Returns the service without its hold on steps that have completed. */
    public static Service release(Service service, AwaitedSteps completed) {
        List<AwaitedSteps> remaining = service.getHeldByList().stream()
                .filter(steps -> !steps.equals(completed))
                .toList();
        return withoutUnusedRetainedSpec(
                service.toBuilder().clearHeldBy().addAllHeldBy(remaining).build());
    }

    /** Puts the current specification into effect, unless the service still waits for steps. */
    public static Service withoutUnusedRetainedSpec(Service service) {
        if (waitsForSteps(service)) {
            return service;
        }
        Service.Builder changed = service.toBuilder();
        return changed.clearRetainedSpec().clearRetainedSpecVersion().build();
    }

    /** Returns why the service is held, such as {@code held back until the pre-start steps of web have completed}. */
    public static String describe(Service service) {
        return service.getHeldByList().stream()
                .map(AwaitedSteps::getService)
                .collect(Collectors.joining(" and ", "held back until the pre-start steps of ", " have completed"));
    }
}
