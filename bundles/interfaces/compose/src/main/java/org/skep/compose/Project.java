package org.skep.compose;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.VolumeSpec;

/**
 * A Compose project, converted to swarm object specs. Specs refer to each other by full name, because the objects have
 * no IDs yet. All maps use the keys of the Compose files, in file order.
 *
 * @param services the services whose profiles are active
 * @param inactive the full names of the services whose profiles are not active
 * @param networks the networks that services use, including {@code default}
 * @param rollbackOnFailure the default of {@code stack deploy --rollback-on-failure}
 * @param problems errors and warnings, sorted by position; if any is fatal, the project is incomplete
 */
public record Project(
        String name,
        Map<String, Service> services,
        Set<String> inactive,
        Map<String, Declared<NetworkSpec>> networks,
        Map<String, Declared<VolumeSpec>> volumes,
        Map<String, Declared<SecretSpec>> secrets,
        Map<String, Declared<ConfigSpec>> configs,
        boolean rollbackOnFailure,
        List<Problem> problems) {

    public Project {
        services = orderedCopy(services);
        inactive = Set.copyOf(inactive);
        networks = orderedCopy(networks);
        volumes = orderedCopy(volumes);
        secrets = orderedCopy(secrets);
        configs = orderedCopy(configs);
        problems = List.copyOf(problems);
    }

    private static <T> Map<String, T> orderedCopy(Map<String, T> map) {
        return Collections.unmodifiableMap(new LinkedHashMap<>(map));
    }

    /** Returns a copy with the given services. */
    public Project withServices(Map<String, Service> services) {
        return new Project(name, services, inactive, networks, volumes, secrets, configs, rollbackOnFailure, problems);
    }

    /** Returns whether the project is valid, which means that it has no fatal problems. */
    public boolean sound() {
        return problems.stream().noneMatch(Problem::fatal);
    }
}
