package org.skep.simulation;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.protocol.Endpoint;
import org.skep.protocol.Names;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.rules.SlotHealthRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Host;

/** Checks that each service that has worked has all possible replicas again after the faults have ended. */
record Recovery(World world) {

    /** A task that was rejected during the longest restart delay is followed by another such delay. */
    private static final int MAX_SECONDS = 660;

    private static final int RECONNECT_SECONDS = 45;
    private static final Pattern COMMAND = Pattern.compile("run \"([^\"]+)\"");

    void check() {
        new Faults(world).endAll();
        if (world.services().stream().flatMap(this::advice).findAny().isPresent()) {
            world.time.advance(RECONNECT_SECONDS);
            world.services().forEach(this::followAdvice);
        }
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
                                        .map(task -> task.getStatus().getState() + " " + SlotHealthRules.reason(task))
                                        .toList()));
    }

    /** Returns the commands that the service's pending tasks name, the safest first. */
    private Stream<String> advice(Service service) {
        return activeTasks(service)
                .flatMap(task -> COMMAND.matcher(task.getStatus().getErr()).results())
                .map(match -> match.group(1))
                // The other remedy is a copy that the user makes, which is not a command of Skep.
                .filter(command -> !command.matches(".*relocate.empty.*"));
    }

    private void followAdvice(Service service) {
        advice(service).findFirst().ifPresent(command -> {
            world.require(
                    world.hosts.stream()
                                    .flatMap(host -> host.volumes.read(Names.of(service)).stream())
                                    .allMatch(data -> data.writes().isEmpty())
                            || !command.matches("volume (restore|snapshots).*|.*--start-empty"),
                    "the first advice keeps existing data",
                    command);
            boolean accepted = world.hosts.stream()
                    .map(host -> command.replace("NODE", host.nodeId))
                    .distinct()
                    .anyMatch(line -> world.run(line).succeeded());
            world.time.advance(20);
            // No node may be suitable for a command that lets the user choose the node.
            world.require(
                    command.contains("NODE")
                            || accepted && advice(service).limit(1).noneMatch(command::equals),
                    "the named command works",
                    command);
        });
    }

    private List<Service> findMissing() {
        return world.services().stream()
                .filter(service ->
                        world.observed.everWorked.contains(service.getId()) && mustRun(service) && lacksTask(service))
                .toList();
    }

    /** Returns whether fewer replicas work than the hosts can run. */
    private boolean lacksTask(Service service) {
        List<Container> working = world.working(Names.of(service));
        HostRules rules = new HostRules(world);
        if (service.getSpec().hasGlobal()) {
            return world.hosts.stream()
                    .filter(host -> working.stream().noneMatch(container -> container.host.equals(host)))
                    .anyMatch(host -> canRun(rules, host, missingTask(service, working)));
        }
        return world.workingSlots(Names.of(service))
                        < service.getSpec().getReplicated().getReplicas()
                && world.hosts.stream().anyMatch(host -> canRun(rules, host, missingTask(service, working)));
    }

    private static boolean canRun(HostRules rules, Host host, Task task) {
        return HostRules.meetsConstraints(host, task.getSpec())
                && rules.hasMounts(host, task.getSpec())
                && rules.hasRoom(host, task);
    }

    /** After a paused update, only the waiting task shows which revision its slot runs. */
    private Task missingTask(Service service, List<Container> working) {
        return activeTasks(service)
                .filter(task -> working.stream()
                        .noneMatch(container -> container.task.id().equals(task.getId())))
                .findFirst()
                .orElseGet(() -> Task.newBuilder()
                        .setServiceId(service.getId())
                        .setSpec(service.getSpec().getTask())
                        .setEndpoint(Endpoint.newBuilder()
                                .addAllPorts(service.getSpec().getEndpoint().getPortsList()))
                        .build());
    }

    /** The user's own specification can prevent a start. */
    private boolean mustRun(Service service) {
        TaskSpec task = service.getSpec().getTask();
        return task.getContainer().getImage().contains(":good")
                && activeTasks(service)
                        .allMatch(active ->
                                active.getSpec().getContainer().getImage().contains(":good"))
                && task.getRestart().getMaxAttempts() == 0
                && service.getSpec().getDependsOnList().stream()
                        .noneMatch(dependency ->
                                world.working(dependency.getService()).isEmpty());
    }

    private Stream<Task> activeTasks(Service service) {
        return world.view().tasks().allOfService(service.getId()).stream().filter(VolumeUse::isActive);
    }
}
