package org.skep.simulation;

import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.Names;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.store.volume.VolumeUse;

/** Checks that each service that has worked works again after the faults have ended. */
record Recovery(World world) {

    /** Longer than the longest delay of a restart. */
    private static final int MAX_SECONDS = 420;

    void check() {
        new Faults(world).endAll();
        world.hosts.stream()
                .filter(host -> world.node(host).getAvailability() != NodeSpec.Availability.ACTIVE)
                .forEach(host -> world.run("node update --availability active " + host.nodeId));
        world.time.advance(10);
        for (int second = 0; second < MAX_SECONDS && !findMissing().isEmpty(); second += 10) {
            world.time.advance(10);
        }
        findMissing()
                .forEach(service -> world.require(
                        false,
                        "a service runs again when the faults have ended",
                        Names.of(service) + " "
                                + activeTasks(service)
                                        .map(task -> task.getStatus().getErr())
                                        .toList()));
    }

    private List<Service> findMissing() {
        return world.services().stream()
                .filter(service -> world.observed.everWorked.contains(Names.of(service))
                        && world.working(Names.of(service)).isEmpty()
                        && mustRun(service))
                .toList();
    }

    /** The user's own specification can prevent a start, and so can another service that has taken the resources. */
    private boolean mustRun(Service service) {
        TaskSpec task = service.getSpec().getTask();
        return task.getContainer().getImage().contains(":good")
                && activeTasks(service)
                        .allMatch(active ->
                                active.getSpec().getContainer().getImage().contains(":good"))
                && task.getRestart().getMaxAttempts() == 0
                && (service.getSpec().hasReplicated() || task.getPlacement().getConstraintsCount() == 0)
                && activeTasks(service)
                        .noneMatch(active -> active.getStatus().getErr().contains("no suitable node"))
                && service.getSpec().getDependsOnList().stream()
                        .noneMatch(dependency ->
                                world.working(dependency.getService()).isEmpty());
    }

    private Stream<Task> activeTasks(Service service) {
        return world.view().tasks().allOfService(service.getId()).stream().filter(VolumeUse::isActive);
    }
}
