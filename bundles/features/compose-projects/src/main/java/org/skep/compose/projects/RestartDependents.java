package org.skep.compose.projects;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.protocol.Names;
import org.skep.protocol.Service;

/**
 * Finds the services that must restart when a dependency restarts, because their {@code depends_on} entry has
 * {@code restart: true}.
 *
 * @param all all services of the project
 */
public record RestartDependents(List<Service> all) {

    /** Returns the given services and their transitive dependents. */
    public List<Service> withDependents(List<Service> restarted) {
        List<Service> result = new ArrayList<>(restarted);
        Set<String> names = restarted.stream().map(Names::of).collect(Collectors.toCollection(HashSet::new));
        for (int i = 0; i < result.size(); i++) {
            String dependencyName = Names.of(result.get(i));
            all.stream()
                    .filter(service -> service.getSpec().getDependsOnList().stream()
                            .anyMatch(dependency -> dependency.getRestart()
                                    && dependency.getService().equals(dependencyName)))
                    .filter(service -> names.add(Names.of(service)))
                    .forEach(result::add);
        }
        return result;
    }
}
