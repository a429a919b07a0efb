package org.skep.compose.mapping;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.compose.Service;
import org.skep.compose.tree.ProblemCollector;

/**
 * Checks {@code depends_on} for cycles and missing services.
 *
 * @param entries the unparsed definitions of all services in the files
 * @param active the keys of the services whose profiles are active
 * @param services the active services that were parsed successfully
 */
record DependsOnValidator(Map<String, ServiceEntry> entries, Set<String> active, Map<String, Service> services) {

    private static final int MAX_CHAIN_LENGTH = 500;

    void validate() {
        Set<String> visited = new HashSet<>();
        services.keySet().forEach(service -> visit(service, new ArrayList<>(), visited));
    }

    private void visit(String name, List<String> chain, Set<String> visited) {
        if (chain.contains(name)) {
            List<String> cycle = new ArrayList<>(chain.subList(chain.indexOf(name), chain.size()));
            cycle.add(name);
            entries.get(name).where().error("dependency cycle: " + String.join(" -> ", cycle));
            return;
        }
        if (chain.size() > MAX_CHAIN_LENGTH) {
            entries.get(name).where().error("the dependency chain is longer than " + MAX_CHAIN_LENGTH + " services");
            return;
        }
        if (!visited.add(name) || !services.containsKey(name)) {
            return;
        }
        chain.add(name);
        services.get(name).dependsOn().forEach((dependencyName, dependency) -> {
            if (active.contains(dependencyName)) {
                visit(dependencyName, chain, visited);
            } else if (dependency.required()) {
                String reason = entries.containsKey(dependencyName) ? " is in no active profile" : " does not exist";
                entries.get(name)
                        .where()
                        .error("the service depends on " + ProblemCollector.quote(dependencyName) + ", which" + reason);
            }
        });
        chain.removeLast();
    }
}
