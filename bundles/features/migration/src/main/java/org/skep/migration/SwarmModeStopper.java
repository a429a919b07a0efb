package org.skep.migration;

import static org.skep.migration.EngineJson.elements;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.skep.docker.json.JsonValue;

/** Stops the tasks of swarm mode. Every step can be repeated. */
record SwarmModeStopper(MigrationContext context) {

    /**
     * Returns when no engine runs a task of swarm mode. The nodes must be paused or drained, or a task would start on
     * the next node, without its data. The drain also keeps a later {@code docker stack deploy} from starting tasks.
     */
    void stopTasks() throws InterruptedException {
        context.setAvailability(node -> "drain");
        for (SwarmModeService service : context.plan().source().servicesToPark()) {
            park(service);
        }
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

    void park(SwarmModeService service) throws InterruptedException {
        context.poller().retry("park service " + service.name(), () -> {
            if (context.swarmMode().find("/services/" + service.name()).isPresent()) {
                context.swarmMode().updateService(service.name(), SwarmModeService::parked);
            }
        });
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
        Set<String> names = context.plan().source().overlayNames();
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
