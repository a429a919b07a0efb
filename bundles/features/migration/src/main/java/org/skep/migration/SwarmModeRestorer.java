package org.skep.migration;

import static org.skep.migration.EngineJson.child;
import static org.skep.migration.EngineJson.copy;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.number;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.docker.json.JsonValue;

/**
 * Restores the networks and services of swarm mode. Swarm mode does not know where data is, so each slot with a volume
 * is created while only the node with its data is active. The specifications need no additional constraint.
 */
final class SwarmModeRestorer {
    private final MigrationContext context;
    private final SwarmModeClient client;
    private final SwarmModeState source;

    /** The problems of services that stay parked, by service name. */
    private final Map<String, String> failures = new TreeMap<>();

    SwarmModeRestorer(MigrationContext context) {
        this.context = context;
        this.client = context.swarmMode();
        this.source = context.plan().source();
    }

    void restore() throws InterruptedException {
        context.pauseNodes();
        createNetworks();
        SwarmModeState now = SwarmModeState.read(client);
        parkPendingServices(now);
        Map<String, List<String>> homes = context.plan().homes();
        int maxSlot = homes.values().stream().mapToInt(List::size).max().orElse(0);
        for (int slot = 1; slot <= maxSlot; slot++) {
            Map<String, List<SwarmModeService>> servicesByHome = new TreeMap<>();
            for (SwarmModeService service : source.migratedServices()) {
                List<String> nodeIds = homes.getOrDefault(service.name(), List.of());
                // Swarm mode creates slots in order, so a slot without data comes first if a later slot has data.
                boolean dataRemains = nodeIds.stream().skip(slot - 1L).anyMatch(nodeId -> !nodeId.isEmpty());
                if (dataRemains && !failures.containsKey(service.name())) {
                    // The checks allow an inactive node only for a volume that does not depend on the node.
                    String home = source.isActive(nodeIds.get(slot - 1)) ? nodeIds.get(slot - 1) : "";
                    servicesByHome
                            .computeIfAbsent(home, missing -> new ArrayList<>())
                            .add(service);
                }
            }
            for (Map.Entry<String, List<SwarmModeService>> group : servicesByHome.entrySet()) {
                place(now, slot, group.getKey(), group.getValue());
            }
        }
        // On active nodes, swarm mode may start a rolling update of a global service, and run two tasks on one node.
        restoreServices(now, service -> !service.isReplicated());
        context.restoreAvailability();
        // Earlier, all replicas would go to the first node that is activated.
        restoreServices(now, SwarmModeService::isReplicated);
        source.servicesToPark().stream()
                .filter(SwarmModeService::isLeftOut)
                .forEach(service -> context.progress("warning: service " + service.name()
                        + " has ended, and stays parked so that it does not run again; deploy it to run it"));
        requireNoFailures();
    }

    private void restoreServices(SwarmModeState now, Predicate<SwarmModeService> filter) throws InterruptedException {
        for (SwarmModeService service : source.migratedServices()) {
            if (filter.test(service) && !failures.containsKey(service.name())) {
                update(service, spec(now, service));
            }
        }
    }

    private void update(SwarmModeService service, Map<String, Object> spec) throws InterruptedException {
        context.poller()
                .retry("restore service " + service.name(), () -> client.updateService(service.name(), parked -> spec));
    }

    /**
     * Parks the service if a slot has left the node with its data. Swarm mode replaces a failed task on any node, where
     * the task would get an empty volume.
     */
    void parkIfMisplaced(SwarmModeService service) throws InterruptedException {
        if (isMisplaced(service.name(), client.tasks(service.name()))) {
            new SwarmModeStopper(context).park(List.of(service));
            failures.put(
                    service.name(),
                    "swarm mode moved a task of service " + service.name()
                            + " to a node without its data, so the service was stopped again");
        }
    }

    private boolean isMisplaced(String service, List<SwarmModeTask> tasks) {
        List<String> homes = context.plan().homes().getOrDefault(service, List.of());
        return tasks.stream()
                .filter(task -> task.isActive() && !task.nodeId().isEmpty())
                .filter(task -> task.slot() >= 1 && task.slot() <= homes.size())
                .anyMatch(task -> {
                    String home = homes.get((int) task.slot() - 1);
                    return source.isActive(home) && !home.equals(task.nodeId());
                });
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    void requireNoFailures() {
        if (hasFailures()) {
            throw SkepException.state("MIGRATION_FAILED", String.join("; ", failures.values()), "");
        }
    }

    /**
     * An interrupted run may have left a task on the wrong node, or a task without a node, which would go to the next
     * node that is activated.
     */
    private void parkPendingServices(SwarmModeState now) throws InterruptedException {
        for (SwarmModeService service : now.services()) {
            long placed = service.tasks().stream()
                    .filter(task -> task.isActive() && !task.nodeId().isEmpty())
                    .map(SwarmModeTask::slot)
                    .distinct()
                    .count();
            if (context.plan().homes().containsKey(service.name())
                    && (placed < service.replicas() || isMisplaced(service.name(), service.tasks()))) {
                new SwarmModeStopper(context).park(List.of(service));
                context.poller()
                        .await(
                                "park service " + service.name(),
                                Poller.TASK_TIMEOUT,
                                () -> client.tasks(service.name()).stream().allMatch(SwarmModeTask::hasStopped)
                                        ? List.of()
                                        : List.of("its tasks have not stopped"));
            }
        }
    }

    private void createNetworks() throws InterruptedException {
        context.poller().retry("create the networks of swarm mode", () -> {
            Set<String> existing = client.networks().stream()
                    .map(network -> text(network, "Name"))
                    .collect(Collectors.toSet());
            for (JsonValue network : source.migratedNetworks()) {
                if (!existing.contains(text(network, "Name"))) {
                    client.post("/networks/create", SwarmModeState.createRequest(network));
                }
            }
        });
    }

    /** @param home the only node that may take the slot; empty for any node */
    private void place(SwarmModeState now, long slot, String home, List<SwarmModeService> services)
            throws InterruptedException {
        List<SwarmModeService> unplaced = new ArrayList<>();
        for (SwarmModeService service : services) {
            if (!isPlaced(service, slot)) {
                unplaced.add(service);
            }
        }
        if (unplaced.isEmpty()) {
            return;
        }
        List<SwarmModeNode> nodes = source.nodes().stream()
                .filter(node -> node.isActive() && (home.isEmpty() || node.id().equals(home)))
                .toList();
        for (SwarmModeService service : unplaced) {
            Map<String, Object> spec = spec(now, service);
            SwarmModeService.setReplicas(spec, slot);
            update(service, spec);
        }
        for (SwarmModeNode node : nodes) {
            context.setAvailability(node, "active");
        }
        for (SwarmModeService service : unplaced) {
            String problem = "swarm mode does not start service " + service.name() + " on the node with its data, "
                    + nodes.stream().map(SwarmModeNode::hostname).toList() + ", so the service stays stopped";
            List<String> pending = context.poller()
                    .poll(Poller.REQUEST_TIMEOUT, () -> isPlaced(service, slot) ? List.of() : List.of(problem));
            if (!pending.isEmpty()) {
                failures.put(service.name(), problem);
                new SwarmModeStopper(context).park(List.of(service));
            }
        }
        for (SwarmModeNode node : nodes) {
            context.setAvailability(node, "pause");
        }
    }

    private boolean isPlaced(SwarmModeService service, long slot) throws InterruptedException {
        return client.tasks(service.name()).stream()
                .anyMatch(task ->
                        task.slot() == slot && task.isActive() && !task.nodeId().isEmpty());
    }

    /** Returns the original specification with the current IDs of its networks, secrets and configs. */
    private Map<String, Object> spec(SwarmModeState now, SwarmModeService service) {
        Map<String, Object> spec = service.specWithNetworks(id -> now.migratedNetworks().stream()
                .filter(network -> text(network, "Name").equals(source.networkName(id)))
                .map(network -> text(network, "Id"))
                .findFirst()
                .orElse(id));
        for (String kind : List.of("Secret", "Config")) {
            List<Object> references = new ArrayList<>();
            for (JsonValue reference : list(service.spec(), "TaskTemplate.ContainerSpec." + kind + "s")) {
                Map<String, Object> changed = copy(reference);
                now.contentId(kind, text(reference, kind + "Name")).ifPresent(id -> changed.put(kind + "ID", id));
                references.add(changed);
            }
            if (!references.isEmpty()) {
                child(child(spec, "TaskTemplate"), "ContainerSpec").put(kind + "s", references);
            }
        }
        if (!service.isReplicated() && service.restartCondition().equals("none")) {
            // Swarm mode replaces the stopped tasks of such a global service only if their specification changes.
            child(spec, "TaskTemplate").put("ForceUpdate", number(service.spec(), "TaskTemplate.ForceUpdate") + 1);
        }
        return spec;
    }
}
