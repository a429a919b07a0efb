package org.skep.simulation;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.skep.control.access.Principal;
import org.skep.protocol.Names;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/** One generated run. A step is only a seed, so any step can be left out when a failure is shrunk. */
final class RandomRun {

    private static final int STEPS = 8;
    private static final List<String> ACTIONS =
            List.of("drain", "reboot", "update", "deploy", "move", "rebalance", "other command", "fault");

    /** @param covered the Control methods and the Compose keys that the run has used */
    record Report(List<String> violations, List<String> log, Set<String> covered) {}

    private final long seed;
    private final World world;
    private final Faults faults;
    private final StackFile file = new StackFile();

    private RandomRun(long seed, World world) {
        this.seed = seed;
        this.world = world;
        faults = new Faults(world);
    }

    static List<Long> steps(long seed) {
        return new SplittableRandom(~seed).longs(STEPS).boxed().toList();
    }

    static Report run(long seed, List<Long> steps) throws IOException {
        Dice dice = new Dice(seed, seed);
        try (World world = new World(seed, dice.between(2, 4))) {
            RandomRun run = new RandomRun(seed, world);
            run.begin(dice);
            steps.stream().takeWhile(step -> world.violations.isEmpty()).forEachOrdered(run::step);
            if (world.violations.isEmpty()) {
                new Recovery(world).check();
            }
            Set<String> covered = new TreeSet<>(world.clients.calledMethods);
            covered.addAll(run.file.usedKeys);
            return new Report(world.violations, world.log, covered);
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    /** Returns the report of a run that violates the same rule, and from which no step can be left out. */
    static Report shrink(long seed, List<Long> steps, Report failure) throws IOException {
        for (Long step : steps) {
            List<Long> fewer =
                    steps.stream().filter(other -> !other.equals(step)).toList();
            Report report = run(seed, fewer);
            if (report.violations().contains(failure.violations().get(0))) {
                return shrink(seed, fewer, report);
            }
        }
        return failure;
    }

    private void begin(Dice dice) {
        world.run("swarm update --task-history-limit " + dice.oneOf("0", "1", "5"));
        List.of("a", "b", "c", "d").subList(0, dice.between(1, 4)).forEach(name -> file.addService(name, dice));
        world.require(deploy(Clients.ADMIN), "the generated file is valid", "stack app");
        world.time.advance(dice.pick(List.of(5, 70, 70)));
    }

    private boolean deploy(Principal user) {
        return world.run(user, "stack deploy --detach --resolve-image never -c - app", file.text())
                .succeeded();
    }

    private void step(long stepSeed) {
        Dice dice = new Dice(seed, stepSeed);
        changeConditions(dice);
        boolean disturbed = dice.uses("faults during commands");
        if (disturbed) {
            world.time.after(dice.between(0, 8), () -> faults.strike(new Dice(seed, ~stepSeed)));
        }
        String action = dice.pick(ACTIONS.stream()
                .filter(name -> name.equals(ACTIONS.get((int) (seed % ACTIONS.size()))) || dice.isEnabled(name))
                .toList());
        if (!world.services().isEmpty()) {
            act(action, dice, new Operation(world, !disturbed));
        }
        world.time.advance(40);
    }

    private void changeConditions(Dice dice) {
        Host host = dice.pick(world.hosts);
        if (world.node(host).getAvailability() != NodeSpec.Availability.ACTIVE || dice.uses("paused nodes")) {
            world.run("node update --availability " + dice.oneOf("active", "active", "pause") + " " + host.nodeId);
        }
        if (dice.uses("repairs")) {
            faults.endAll();
        }
        world.time.advance(dice.pick(List.of(2, 20)));
        if (dice.between(0, 2) == 0) {
            faults.prepare(dice);
        }
    }

    private void act(String action, Dice dice, Operation operation) {
        Host busiest = Collections.max(
                world.hosts, Comparator.comparing(each -> each.working().size()));
        Host host = dice.pick(List.of(busiest, dice.pick(world.hosts)));
        Service service = dice.pick(world.services());
        Principal user = dice.uses("limited user") ? Clients.LIMITED : Clients.ADMIN;
        String tag = dice.oneOf("good", "good", "good", "good", "crash", "hang", "missing") + dice.between(1, 99);
        switch (action) {
            case "drain" -> operation.drain(host);
            case "reboot" -> operation.reboot(host, dice.oneOf("", "", "--move-volumes "));
            case "update" -> update(operation, user, service, "program:" + tag, dice.uses("Docker's API"));
            case "deploy" -> {
                file.changeService(dice.pick(file.names()), tag, dice);
                operation.deploy(() -> deploy(user));
            }
            case "move" ->
                world.view().volumes().all().stream()
                        .map(Names::of)
                        .sorted()
                        .findFirst()
                        .ifPresent(volume -> operation.move(volume, host));
            case "rebalance" -> operation.rebalance();
            case "other command" -> world.run(otherCommand(service, host, dice));
            default -> faults.strike(dice);
        }
    }

    private void update(Operation operation, Principal user, Service service, String image, boolean docker) {
        operation.updateImage(Names.of(service), image, !docker, () -> {
            if (!docker) {
                return world.run(
                        user, "service update --no-resolve-image --image " + image + " " + Names.of(service), "");
            }
            Clients.Result result = world.clients.dockerUpdate(user, service, image);
            world.log(user.user() + "> docker service update --image " + image + " " + Names.of(service) + ": "
                    + result.output().strip());
            return result;
        });
    }

    private String otherCommand(Service service, Host host, Dice dice) {
        String name = Names.of(service);
        boolean hasVolume = service.getSpec().getTask().getContainer().getMountsCount() > 0;
        return dice.oneOf(
                "service scale -d " + name + "=" + (hasVolume ? 1 : dice.between(1, 4)),
                "service create -d --no-resolve-image --name extra --replicas 2 extra:good",
                "service rm extra",
                "service rollback -d " + name,
                "service promote -d " + name,
                "service run " + name,
                "stack rollback -d app",
                "node drain --force " + host.nodeId,
                "volume update --relocate " + dice.oneOf("copy", "wait") + " " + name);
    }
}
