package org.skep.simulation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.protocol.Names;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.Revision;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/** Runs one command on a swarm at rest, and compares what works before and after the command. */
final class Operation {

    private static final int SETTLE_SECONDS = 45;

    private final World world;
    private final Map<String, Integer> before = new TreeMap<>();
    private final Map<String, ServiceSpec> specs = new TreeMap<>();

    /** False if a fault or another operation may explain a difference. */
    private final boolean isolated;

    private String plan = "";

    Operation(World world, boolean undisturbed) {
        this.world = world;
        isolated = undisturbed && isAtRest(world);
        world.observed.reset();
        for (Service service : world.services()) {
            before.put(Names.of(service), world.workingSlots(Names.of(service)));
            specs.put(Names.of(service), service.getSpec());
        }
    }

    private static boolean isAtRest(World world) {
        return world.hosts.stream()
                        .allMatch(host -> host.isConnected()
                                && (world.node(host).getAvailability() != NodeSpec.Availability.DRAIN
                                        || host.working().isEmpty()))
                && world.hosts.stream().flatMap(host -> host.working().stream()).noneMatch(Container::isFinite)
                && world.services().stream().noneMatch(SpecsInUse::isUpdating);
    }

    private void require(boolean holds, String rule, Object subject) {
        world.require(holds || !isolated, rule, subject);
    }

    void drain(Host host) {
        plan = world.run("node drain --dry-run " + host.nodeId).output();
        List<Container> global = host.working().stream().filter(this::isGlobal).toList();
        boolean succeeded =
                world.run("node drain --wait --timeout 2m " + host.nodeId).succeeded();
        require(!succeeded || host.working().isEmpty(), "a drained node runs nothing", host.working());
        checkLosses();
        checkPlan();
        require(
                global.stream().allMatch(Container::isWorking)
                        || host.working().stream().allMatch(container -> before.get(container.service()) == 0),
                "global services stop last",
                host.working());
    }

    void reboot(Host host, String flags) {
        int boots = host.boots;
        boolean wasBroken = host.networkBroken;
        plan = world.run("node reboot --dry-run " + flags + host.nodeId).output();
        if (world.run("node reboot -f --timeout 90s " + flags + host.nodeId).succeeded()) {
            require(wasBroken || !host.networkBroken, "a successful reboot has broken nothing", host.name);
            require(host.boots > boots, "a successful reboot has rebooted the host", host.name);
            before.forEach((service, count) -> require(
                    world.workingSlots(service) >= count || planFor(service).contains("not restarted"),
                    "all services run after a successful reboot",
                    service));
        } else if (host.boots > boots) {
            world.time.advance(SETTLE_SECONDS);
            before.forEach((service, count) -> require(
                    count == 0
                            || world.workingSlots(service) > 0
                            || plan.contains("not restarted")
                            || plan.contains("no other node")
                            || mayFail(service),
                    "a reboot stops no service that cannot start again",
                    service));
        }
        checkPlan();
    }

    /** Skep cannot predict a failure of the program, or of a dependency that worked before. */
    private boolean mayFail(String service) {
        return world.observed.failing.contains(service)
                || specs.get(service).getDependsOnList().stream()
                        .anyMatch(other -> before.get(other.getService()) > 0 && mayFail(other.getService()));
    }

    /** A volume has the name of its service. */
    void move(String service, Host host, String command) {
        boolean succeeded = world.run("volume " + command + " " + host.nodeId + " " + service)
                .succeeded();
        checkLosses();
        require(
                !succeeded || world.working(service).stream().allMatch(container -> container.host.equals(host)),
                "a task follows its volume",
                service);
    }

    void restart(Runnable command) {
        command.run();
        checkLosses();
    }

    void rebalance() {
        world.run("swarm rebalance");
        checkLosses();
        checkPlan();
    }

    /** @param waits whether the command's success means that the update is complete */
    void updateImage(String service, String image, boolean waits, Supplier<Clients.Result> command) {
        boolean succeeded = command.get().succeeded();
        boolean canary = CheckedUpdates.canaries(specs.get(service)) > 0;
        require(
                !succeeded || !waits || canary || runsOnly(service, image),
                "a successful update has replaced all tasks",
                world.working(service));
        checkLosses();
        boolean canWork = image.contains(":good")
                && !canary
                && specs.get(service).getDependsOnCount() == 0
                && specs.get(service).getTask().getPreStartCount() == 0
                && world.hosts.stream()
                        .allMatch(host -> host.reachesRegistry
                                && host.failingServices.isEmpty()
                                && world.node(host).getAvailability() != NodeSpec.Availability.PAUSE);
        require(
                !canWork || !changesOnlyImage(service, image) || runsOnly(service, image),
                "an earlier shortage does not block an update",
                world.working(service));
    }

    private boolean changesOnlyImage(String name, String image) {
        Service service = world.view().services().named(name).orElseThrow();
        ServiceSpec.Builder previous = service.getPreviousSpec().toBuilder();
        previous.getTaskBuilder().getContainerBuilder().setImage(image);
        return previous.build().equals(service.getSpec());
    }

    private boolean runsOnly(String service, String image) {
        return world.working(service).stream()
                .allMatch(container -> container.image().equals(image)
                        || isGlobal(container)
                                && world.node(container.host).getAvailability() != NodeSpec.Availability.ACTIVE);
    }

    /** New requirements may leave room for fewer tasks, but must not take a service down. */
    void deploy(Runnable command) {
        command.run();
        settle();
        before.forEach((service, count) -> require(
                count == 0
                        || world.workingSlots(service) > 0
                        || leavesItsNode(service)
                        || world.observed.failing.contains(service),
                "a deploy does not stop a service that cannot start again",
                service));
    }

    /** New constraints may end a global service, or make a task wait for {@code volume move}. */
    private boolean leavesItsNode(String name) {
        Service service = world.view().services().named(name).orElseThrow();
        // An automatic rollback may have replaced the deployed revision.
        return Revisions.of(world.view(), service.getId()).stream()
                .limit(SpecsInUse.isRollback(service.getUpdateStatus().getState()) ? 2 : 1)
                .map(Revision::getSpec)
                .anyMatch(spec ->
                        (spec.hasGlobal() || spec.getTask().getContainer().getMountsCount() > 0)
                                && spec.getTask().getPlacement().getConstraintsCount() > 0);
    }

    /** Only a failure of the program itself is unpredictable, and may cost as many tasks as the parallelism. */
    private void checkLosses() {
        settle();
        before.forEach((service, count) -> {
            ServiceSpec spec = specs.get(service);
            int lost = count - world.workingSlots(service);
            String planned = planFor(service);
            if (spec.hasGlobal() || !planned.isEmpty() && !planned.contains("until its replacement runs")) {
                return;
            }
            if (world.observed.failing.contains(service)) {
                require(
                        lost <= (spec.hasUpdate() ? spec.getUpdate().getParallelism() : 1),
                        "an operation stops no more tasks than its parallelism",
                        service);
            } else {
                require(lost <= 0, "a task stops only if its replacement can run", service);
            }
        });
    }

    /** An update with delays and slow starts can take longer than the usual wait. */
    private void settle() {
        world.time.advance(SETTLE_SECONDS);
        if (world.services().stream().anyMatch(SpecsInUse::isUpdating)) {
            world.time.advance(SETTLE_SECONDS);
        }
    }

    private void checkPlan() {
        world.observed.interrupted.forEach(service -> require(
                before.getOrDefault(service, 0) == 0 || !planFor(service).isEmpty(),
                "the plan names each interrupted service",
                service));
    }

    private String planFor(String service) {
        return plan.lines()
                .filter(line -> line.matches("( +- )?service " + service + " .*"))
                .collect(Collectors.joining());
    }

    private boolean isGlobal(Container container) {
        return specs.containsKey(container.service())
                && specs.get(container.service()).hasGlobal()
                && !container.isFinite();
    }
}
