package org.skep.control.server.service;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.Dependents;
import org.skep.rules.OnDemandJobs;
import org.skep.store.View;

/** Checks that the dependencies of a service exist and do not form a cycle. */
final class ServiceDependencyValidator {

    private ServiceDependencyValidator() {}

    /**
     * @param before the previous specification; a dependency in that specification is accepted even if the dependency
     *     has been removed
     */
    static void check(ServiceSpec before, ServiceSpec after, View view) {
        String name = after.getAnnotations().getName();
        Set<String> existingDependencies = dependencyNames(before);
        for (ServiceDependency dependency : after.getDependsOnList()) {
            String other = dependency.getService();
            if (dependency.getCondition() == Condition.UNRECOGNIZED) {
                throw SkepException.user(
                        "INVALID_DEPENDENCY",
                        "unknown condition for service " + other,
                        "started, healthy or completed");
            }
            if (!existingDependencies.contains(other)
                    && !other.equals(name)
                    && view.services().named(other).isEmpty()) {
                throw ControlErrors.notFound("service", other);
            }
            view.services().named(other).ifPresent(required -> checkCanComplete(after, required.getSpec()));
        }
        if (OnDemandJobs.isOnDemand(after) && !OnDemandJobs.isOnDemand(before)) {
            new Dependents(view).waitingFor(name).forEach(dependent -> checkCanComplete(dependent.getSpec(), after));
        }
        if (after.getDependsOnCount() > 0) {
            checkNoCycle(name, after, view);
        }
    }

    /** A deploy does not start an on-demand job, so no service can wait for the job to complete. */
    private static void checkCanComplete(ServiceSpec dependent, ServiceSpec required) {
        String job = required.getAnnotations().getName();
        boolean waits = dependent.getDependsOnList().stream()
                .anyMatch(on -> on.getCondition() == Condition.COMPLETED && job.equals(on.getService()));
        if (waits && OnDemandJobs.isOnDemand(required)) {
            String name = dependent.getAnnotations().getName();
            throw SkepException.user(
                    "INVALID_DEPENDENCY",
                    "service " + name + " cannot wait for the scheduled or on-demand job " + job + " to complete",
                    "remove the dependency, or use a job without a schedule");
        }
    }

    private static Set<String> dependencyNames(ServiceSpec spec) {
        return spec.getDependsOnList().stream()
                .map(ServiceDependency::getService)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static void checkNoCycle(String name, ServiceSpec spec, View view) {
        Map<String, String> reachedFrom = new HashMap<>();
        Deque<String> queue = new ArrayDeque<>(List.of(name));
        while (!queue.isEmpty()) {
            String current = queue.remove();
            Set<String> others = current.equals(name)
                    ? dependencyNames(spec)
                    : view.services()
                            .named(current)
                            .map(Service::getSpec)
                            .map(ServiceDependencyValidator::dependencyNames)
                            .orElse(Set.of());
            for (String other : others) {
                if (reachedFrom.putIfAbsent(other, current) == null) {
                    queue.add(other);
                }
            }
        }
        if (reachedFrom.containsKey(name)) {
            StringBuilder cycle = new StringBuilder(name);
            String current = name;
            do {
                current = reachedFrom.get(current);
                cycle.insert(0, current + " -> ");
            } while (!current.equals(name));
            throw SkepException.user("INVALID_DEPENDENCY", "dependency cycle between services: " + cycle, "");
        }
    }
}
