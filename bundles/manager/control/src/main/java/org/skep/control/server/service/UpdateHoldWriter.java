package org.skep.control.server.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.protocol.AwaitedSteps;
import org.skep.protocol.ImageName;
import org.skep.protocol.Names;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.UpdateHolds;
import org.skep.store.Transaction;

/**
 * Records which pre-start steps a changed service waits for, and which specification stays in effect meanwhile. The
 * orchestrator ends the wait. The result does not depend on earlier calls in the transaction, so a caller that changes
 * several services repeats the call after the last change.
 */
public record UpdateHoldWriter(Transaction tx) {

    /** Handles an update of an existing service, and returns the stored service. */
    public Service afterUpdate(Service before) {
        return afterChange(before, before.getId(), dependency -> true);
    }

    /**
     * Returns the stored service.
     *
     * @param before the service at the start of the transaction; the default instance for a new service
     * @param keepsHold whether to keep an earlier hold on the named dependency, if that dependency runs no steps now
     */
    public Service afterChange(Service before, String id, Predicate<String> keepsHold) {
        Service service = stored(id);
        boolean changed =
                before.getId().isEmpty() || UpdateHolds.isHeld(before) || differ(before.getSpec(), service.getSpec());
        if (!changed || isSpecInEffect(before, service.getSpec())) {
            return store(before, service, List.of());
        }
        Map<String, Service> dependencies = new TreeMap<>();
        collectDependencies(service, dependencies);
        List<AwaitedSteps> awaited = new ArrayList<>();
        dependencies.forEach((name, dependency) -> {
            if (PreStartSteps.isBlocking(dependency)) {
                awaited.add(UpdateHolds.stepsOf(dependency));
            } else if (!PreStartSteps.isUnfinished(dependency)
                    && keepsHold.test(name)
                    && !overridesHold(before.getSpec(), service.getSpec())) {
                // A hold that is still set means that the dependency was rolled back before its steps completed.
                before.getHeldByList().stream()
                        .filter(steps -> steps.getService().equals(name))
                        .forEach(awaited::add);
            }
        });
        return store(before, service, awaited);
    }

    /** A rollback begins no hold, because a dependency may be the reason for the rollback. */
    Service afterRollback(Service before) {
        Service service = stored(before.getId());
        return store(before, service, isSpecInEffect(before, service.getSpec()) ? List.of() : before.getHeldByList());
    }

    /** Fails if the service waits for steps that will not run. */
    public void checkHoldCanEnd(Service service) {
        String name = Names.of(service);
        for (AwaitedSteps steps : service.getHeldByList()) {
            String dependency = steps.getService();
            Optional<Service> found = tx.services().named(dependency);
            if (found.filter(PreStartSteps::isBlocking).isEmpty()) {
                throw SkepException.state(
                        "HELD_BACK",
                        "service " + name + " is held back: its new revision requires pre-start steps of " + dependency
                                + " that did not complete, and this deploy does not run them",
                        "deploy a corrected version of " + dependency + " (with --build if its image is built), or use"
                                + " \"stack rollback\"; \"service update --force " + name + "\" skips the steps");
            }
        }
    }

    /** Includes indirect dependencies. A dependency that does not exist is ignored. */
    private void collectDependencies(Service service, Map<String, Service> found) {
        for (ServiceDependency dependency : service.getSpec().getDependsOnList()) {
            Optional<Service> required = tx.services().named(dependency.getService());
            if (required.isPresent() && found.putIfAbsent(dependency.getService(), required.get()) == null) {
                collectDependencies(required.get(), found);
            }
        }
    }

    /** Whether the user replaces the revision that is held, or forces it. */
    private static boolean overridesHold(ServiceSpec before, ServiceSpec after) {
        return before.getTask().getForceUpdate() != after.getTask().getForceUpdate()
                || !image(before).equals(image(after));
    }

    private static String image(ServiceSpec spec) {
        return ImageName.tagged(spec.getTask().getContainer().getImage());
    }

    /** Whether the tasks differ. A forced restart runs the same revision, and does not count. */
    private static boolean differ(ServiceSpec before, ServiceSpec after) {
        ServiceSpec.Builder restarted = before.toBuilder();
        restarted.getTaskBuilder().setForceUpdate(after.getTask().getForceUpdate());
        return ServiceSpecUpdater.tasksDiffer(restarted.build(), after);
    }

    private static boolean isSpecInEffect(Service service, ServiceSpec spec) {
        return specInEffect(service)
                .filter(effective -> !differ(effective, spec))
                .isPresent();
    }

    /** Returns empty if no specification of the service has taken effect yet. */
    private static Optional<ServiceSpec> specInEffect(Service service) {
        if (service.hasRetainedSpec()) {
            return Optional.of(service.getRetainedSpec());
        }
        return service.getId().isEmpty() || UpdateHolds.keepsPreviousRevision(service)
                ? Optional.empty()
                : Optional.of(service.getSpec());
    }

    private Service store(Service before, Service service, List<AwaitedSteps> awaited) {
        Service.Builder changed = service.toBuilder().clearHeldBy().addAllHeldBy(awaited);
        if (!service.hasRetainedSpec()
                && service.hasPreviousSpec()
                && specInEffect(before).isPresent()) {
            changed.setRetainedSpec(service.getPreviousSpec()).setRetainedSpecVersion(service.getPreviousSpecVersion());
        }
        tx.update(UpdateHolds.withoutUnusedRetainedSpec(changed.build()));
        return stored(service.getId());
    }

    private Service stored(String id) {
        return tx.services().get(id).orElseThrow();
    }
}
