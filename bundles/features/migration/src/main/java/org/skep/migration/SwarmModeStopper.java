package org.skep.migration;

import static org.skep.migration.EngineJson.elements;
import static org.skep.migration.EngineJson.text;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.skep.docker.json.JsonValue;

/** Stops the tasks of swarm mode. Every step can be repeated. */
record SwarmModeStopper(MigrationContext context) {

    /** How long to wait for swarm mode before repeating the update of a service. */
    private static final Duration RECONCILE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Returns when no engine runs a task of swarm mode. The nodes must be paused or drained, or a task would start on
     * the next node, without its data. The drain also keeps a later {@code docker stack deploy} from starting tasks.
     */
    void stopTasks() throws InterruptedException {
        for (SwarmModeService service : context.plan().source().migratedServices()) {
            if (service.isGlobal() && service.networkIds().size() > 1) {
                stopAlone(service);
            }
        }
        context.setAvailability(node -> "drain");
        park(context.plan().source().servicesToPark());
        NodeEngines engines = context.engines(context.plan());
        context.poller().await("stop the tasks of swarm mode", Poller.TASK_TIMEOUT, () -> {
            // This order does not miss a task that changes from starting to running between the two checks.
            List<String> pending = startingTasks();
            engines.containers().stream()
                    .filter(NodeEngines.EngineContainer::isSwarmModeTask)
                    .forEach(container -> pending.add(container.describe() + " still runs"));
            return pending;
        });
    }

    /**
     * If two stopping tasks remove the same network at once, the engine skips the other networks of one task, and its API
     * cannot remove them. The engine tries again when a task is deleted, but the tasks of a global service stay.
     */
    private void stopAlone(SwarmModeService service) throws InterruptedException {
        park(List.of(service));
        context.poller()
                .await(
                        "stop service " + service.name(),
                        Poller.TASK_TIMEOUT,
                        () -> !exists(service)
                                        || context.swarmMode().tasks(service.name()).stream()
                                                .allMatch(task -> task.hasStopped()
                                                        || !context.plan()
                                                                .source()
                                                                .isActive(task.nodeId()))
                                ? List.of()
                                : List.of("its tasks have not stopped"));
    }

    /** Parks the services, and waits until only jobs have active tasks. Containers may still be stopping. */
    void park(List<SwarmModeService> services) throws InterruptedException {
        for (SwarmModeService service : services) {
            context.poller().retry("park service " + service.name(), () -> {
                if (exists(service)) {
                    context.swarmMode().updateService(service.name(), SwarmModeService::parked);
                }
            });
        }
        for (SwarmModeService service : services) {
            // A parked job has tasks, but they use no network and get no node.
            if (!service.isJob()) {
                awaitParked(service);
            }
        }
    }

    /**
     * If a task changes while swarm mode scales its service down, swarm mode keeps the task until the next update of
     * the service. The task would block the removal of its networks, or start on the next active node.
     */
    private void awaitParked(SwarmModeService service) throws InterruptedException {
        context.poller().await("park service " + service.name(), Poller.REQUEST_TIMEOUT, () -> {
            List<String> pending = context.poller().poll(RECONCILE_TIMEOUT, () -> {
                boolean active = exists(service)
                        && context.swarmMode().tasks(service.name()).stream().anyMatch(SwarmModeTask::isActive);
                return active ? List.of("swarm mode keeps a task") : List.of();
            });
            if (!pending.isEmpty()) {
                context.swarmMode().reconcileService(service.name());
            }
            return pending;
        });
    }

    private boolean exists(SwarmModeService service) throws InterruptedException {
        return context.swarmMode().find("/services/" + service.name()).isPresent();
    }

    private List<String> startingTasks() throws InterruptedException {
        List<String> pending = new ArrayList<>();
        SwarmModeState source = context.plan().source();
        for (JsonValue service : elements(context.swarmMode().get("/services"))) {
            if (context.swarmMode().tasks(text(service, "ID")).stream()
                    .anyMatch(task ->
                            task.isStarting() && source.node(task.nodeId()).isPresent())) {
                pending.add("a task of service " + text(service, "Spec.Name") + " is still starting");
            }
        }
        return pending;
    }

    /** Skep's networks need the same names on each engine. */
    void removeNetworks() throws InterruptedException {
        Set<String> names = context.plan().source().migratedNetworkNames();
        context.poller().retry("remove the networks of swarm mode", () -> {
            for (JsonValue network : context.swarmMode().networks()) {
                if (names.contains(text(network, "Name"))) {
                    context.swarmMode().delete("/networks/" + text(network, "Id"));
                }
            }
        });
        NodeEngines engines = context.engines(context.plan());
        context.poller()
                .await(
                        "remove the networks of swarm mode",
                        Poller.REQUEST_TIMEOUT,
                        () -> engines.remainingNetworks(network -> names.contains(text(network, "Name"))));
    }
}
