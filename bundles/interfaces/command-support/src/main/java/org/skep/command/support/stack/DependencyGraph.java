package org.skep.command.support.stack;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;

/**
 * Follows the {@code depends_on} entries of a project's services.
 *
 * @param all the services that the command may act on
 */
public record DependencyGraph(List<Service> all) {

    /** Returns the given services, and the services that restart with them because of {@code restart: true}. */
    public List<Service> withDependents(List<Service> restarted) {
        return expand(restarted, (service, other) -> entries(other, service).anyMatch(ServiceDependency::getRestart));
    }

    /** Returns the given services and their transitive dependencies. */
    public List<Service> withDependencies(List<Service> started) {
        return expand(started, DependencyGraph::dependsOn);
    }

    /** Returns all services, each after its dependencies. */
    public List<Service> dependenciesFirst() {
        List<Service> ordered = new ArrayList<>();
        Set<String> visited = new HashSet<>();
        all.forEach(service -> visit(service, visited, ordered));
        return ordered;
    }

    private void visit(Service service, Set<String> visited, List<Service> ordered) {
        if (visited.add(service.getId())) {
            all.stream().filter(other -> dependsOn(service, other)).forEach(other -> visit(other, visited, ordered));
            ordered.add(service);
        }
    }

    private static boolean dependsOn(Service dependent, Service dependency) {
        return entries(dependent, dependency).findAny().isPresent();
    }

    private static Stream<ServiceDependency> entries(Service dependent, Service dependency) {
        return dependent.getSpec().getDependsOnList().stream()
                .filter(entry -> entry.getService().equals(Names.of(dependency)));
    }

    private List<Service> expand(List<Service> first, BiPredicate<Service, Service> leadsTo) {
        List<Service> result = new ArrayList<>(first);
        Set<String> names = first.stream().map(Names::of).collect(Collectors.toCollection(HashSet::new));
        for (int i = 0; i < result.size(); i++) {
            for (Service other : all) {
                if (leadsTo.test(result.get(i), other) && names.add(Names.of(other))) {
                    result.add(other);
                }
            }
        }
        return result;
    }
}
