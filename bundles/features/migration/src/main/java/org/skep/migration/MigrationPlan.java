package org.skep.migration;

import java.util.List;
import java.util.Map;
import org.skep.protocol.control.MigrationObjects;

/**
 * What a cut-over changes.
 *
 * @param source the state of swarm mode, which a rollback restores
 * @param skepNodeIds the ID of the Skep node on each engine, by the engine's node ID in swarm mode
 * @param homes for each replicated service with named volumes, the swarm mode node that has the data of each slot; an
 *     empty string if no node has data
 * @param objects the objects to create in Skep
 */
record MigrationPlan(
        SwarmModeState source,
        Map<String, String> skepNodeIds,
        Map<String, List<String>> homes,
        MigrationObjects objects) {
    static final MigrationPlan EMPTY =
            new MigrationPlan(SwarmModeState.EMPTY, Map.of(), Map.of(), MigrationObjects.getDefaultInstance());

    MigrationPlan withHomes(Map<String, List<String>> newHomes) {
        return new MigrationPlan(source, skepNodeIds, newHomes, objects);
    }

    List<String> serviceNames() {
        return objects.getServicesList().stream()
                .map(spec -> spec.getAnnotations().getName())
                .toList();
    }

    String summary() {
        return "nodes: %d, services: %d, networks: %d, volumes: %d, secrets: %d, configs: %d"
                .formatted(
                        source.nodes().size(),
                        source.migratedServices().size(),
                        source.migratedNetworks().size(),
                        objects.getVolumesCount(),
                        source.secrets().size(),
                        source.configs().size());
    }
}
