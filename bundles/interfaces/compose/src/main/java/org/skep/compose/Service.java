package org.skep.compose;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.protocol.ServiceSpec;

/**
 * A service of a project: the swarm spec, and the Compose settings that a spec cannot hold.
 *
 * @param spec the spec, which has a restart policy only if the file sets a policy, because stacks and Compose have
 *     different defaults
 * @param imageNamed whether the file sets {@code image}; otherwise the image is built and the image name is generated
 * @param dependsOn the dependencies by service key, in file order
 * @param containerName the {@code container_name}, or empty
 * @param pullPolicy the {@code pull_policy} as written, such as {@code always}, {@code missing} or {@code build}
 */
public record Service(
        ServiceSpec spec,
        boolean imageNamed,
        Optional<Build> build,
        Map<String, Dependency> dependsOn,
        List<String> profiles,
        String containerName,
        String pullPolicy) {

    public Service {
        dependsOn = Collections.unmodifiableMap(new LinkedHashMap<>(dependsOn));
        profiles = List.copyOf(profiles);
    }

    public Service withoutBuild() {
        return new Service(spec, imageNamed, Optional.empty(), dependsOn, profiles, containerName, pullPolicy);
    }

    /** Returns a copy with the given spec. */
    public Service withSpec(ServiceSpec spec) {
        return new Service(spec, imageNamed, build, dependsOn, profiles, containerName, pullPolicy);
    }
}
