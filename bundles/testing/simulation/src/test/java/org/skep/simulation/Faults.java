package org.skep.simulation;

import java.util.List;
import org.skep.protocol.Names;
import org.skep.simulation.host.Host;

/** Generates the faults of hosts, programs and the leader. */
record Faults(World world) {

    /** Changes what later starts and pulls do, until {@link #endAll}. */
    void prepare(Dice dice) {
        List<Host> hosts = dice.pick(List.of(world.hosts, List.of(dice.pick(world.hosts))));
        List<String> names = hosts.stream().map(host -> host.name).toList();
        if (dice.between(0, 5) == 0) {
            world.log(names + " lose the overlay network at the next boot");
            hosts.forEach(host -> host.losesNetworkAtBoot = true);
        } else if (dice.random().nextBoolean() || world.services().isEmpty()) {
            world.log(names + " cannot reach the registry");
            hosts.forEach(host -> host.reachesRegistry = false);
            if (dice.uses("removed images")) {
                world.log(names + " lose their images");
                hosts.forEach(Host::removeImages);
            }
        } else {
            String service = Names.of(dice.pick(world.services()));
            world.log(service + " cannot start on " + names);
            hosts.forEach(host -> host.failingServices.add(service));
            if (dice.uses("crash loops")) {
                world.log(service + " crashes");
                world.working(service).forEach(container -> container.end(1));
                world.time.advance(1);
            }
        }
    }

    /** Causes a fault that ends by itself. */
    void strike(Dice dice) {
        Host host = dice.pick(world.hosts);
        int seconds = dice.pick(List.of(3, 25, 70));
        String fault =
                dice.oneOf("crash", "partition", "power failure", "shutdown", "daemon restart", "rejoin", "election");
        world.log(fault + " (" + host.name + ", " + seconds + "s)");
        switch (fault) {
            case "crash" -> host.working().stream().limit(dice.between(1, 3)).forEach(container -> container.end(1));
            case "partition" -> host.setPartitioned(true);
            case "power failure" -> host.powerOff(/* orderly= */ false);
            case "shutdown" -> host.powerOff(/* orderly= */ true);
            case "daemon restart" -> host.stopDaemon(/* leaving= */ false);
            case "rejoin" -> rejoin(host, dice.random().nextBoolean());
            default -> world.manager.electLeader();
        }
        world.time.after(seconds, () -> reconnect(host));
    }

    void rejoin(Host host, boolean removesOldNode) {
        host.stopDaemon(/* leaving= */ true);
        host.working().forEach(container -> container.end(0));
        String oldId = host.nodeId;
        world.manager.join(host);
        if (removesOldNode) {
            world.run("node rm --force " + oldId);
        }
    }

    void endAll() {
        world.log("all faults end");
        for (Host host : world.hosts) {
            host.reachesRegistry = true;
            host.failingServices.clear();
            host.losesNetworkAtBoot = false;
            host.networkBroken = false;
            reconnect(host);
        }
    }

    private static void reconnect(Host host) {
        host.setPartitioned(false);
        host.startDaemon();
    }
}
