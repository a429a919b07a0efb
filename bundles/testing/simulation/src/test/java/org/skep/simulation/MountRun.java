package org.skep.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/** One generated run with stacks whose data is in all kinds of mounts. {@link Markers} and {@link StopOrders} judge it. */
final class MountRun {
    static final Seeds SEEDS = new Seeds(6, MountRun::run);

    private final long seed;
    private final World world;
    private final List<MountFile> files = new ArrayList<>();
    private final Set<String> covered = new TreeSet<>();

    private MountRun(long seed, World world) {
        this.seed = seed;
        this.world = world;
    }

    private static Seeds.Report run(long seed, List<Long> steps) throws IOException {
        Dice dice = new Dice(seed, seed);
        try (World world = new World(seed, dice.between(2, 3))) {
            MountRun run = new MountRun(seed, world);
            run.begin(dice);
            steps.stream().takeWhile(step -> world.violations.isEmpty()).forEachOrdered(run::step);
            if (world.violations.isEmpty()) {
                new Recovery(world).check();
            }
            return new Seeds.Report(world.violations, world.log, run.covered);
        }
    }

    private void begin(Dice dice) {
        world.stops.enabled = true;
        world.hosts.forEach(host -> host.stopSeconds = dice.isEnabled("slow stops") ? 8 : 0);
        world.run("swarm update --task-history-limit " + dice.oneOf("0", "5"));
        // The first tasks then share a node, as in a swarm that has grown.
        boolean grows = dice.isEnabled("growth");
        setAvailability(world.hosts.stream().skip(1).filter(host -> grows), "pause");
        for (String stack : dice.uses("second stack") ? List.of("app", "blog") : List.of("app")) {
            MountFile file = new MountFile(stack, world, dice);
            files.add(file);
            covered.addAll(List.of(stack, file.storage, file.otherUser));
            world.require(deploy(file), "the generated file is valid", stack);
        }
        world.time.advance(30);
        setAvailability(world.hosts.stream(), "active");
    }

    private void setAvailability(Stream<Host> hosts, String value) {
        hosts.filter(host -> !world.node(host).getAvailability().name().equalsIgnoreCase(value))
                .forEach(host -> world.run("node update --availability " + value + " " + host.nodeId));
    }

    private boolean deploy(MountFile file) {
        return world.run(Clients.ADMIN, "stack deploy -d --prune --resolve-image never -c - " + file.stack, file.text())
                .succeeded();
    }

    private void step(long stepSeed) {
        Dice dice = new Dice(seed, stepSeed);
        if (dice.between(0, 2) > 0) {
            setAvailability(world.hosts.stream(), "active");
            world.time.advance(20);
        }
        boolean disturbed = dice.uses("faults during commands");
        if (disturbed) {
            world.time.after(dice.between(0, 8), () -> new Faults(world).strike(new Dice(seed, ~stepSeed)));
        }
        MountFile file = dice.pick(files);
        String db = file.stack + "_db";
        Host other = dice.pick(world.hosts);
        Host host = Stream.of(db, db + StopOrders.RENAMED)
                .flatMap(name -> world.working(name).stream())
                .map(container -> container.host)
                .findFirst()
                .orElse(other);
        Operation operation = new Operation(world, !disturbed);
        switch (dice.between(0, 10)) {
            case 0, 1 -> operation.drain(host);
            case 2 -> operation.reboot(host, dice.oneOf("", "--move-volumes "));
            case 3, 4, 5 -> {
                String kind = file.change(dice);
                if (deploy(file)) {
                    covered.add(kind);
                }
            }
            case 6 -> world.run("stack rollback -d " + file.stack);
            case 7 -> operation.move(db, other, "move --to");
            case 8 -> {
                world.run("service scale -d " + db + "=0");
                world.time.advance(dice.pick(List.of(1, 20)));
                world.run("service scale -d " + db + "=1");
            }
            case 9 -> operation.rebalance();
            default -> new Faults(world).strike(dice);
        }
        world.time.advance(40);
    }
}
