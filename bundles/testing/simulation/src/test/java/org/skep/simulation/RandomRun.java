package org.skep.simulation;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.skep.control.Stacks;
import org.skep.control.access.Principal;
import org.skep.protocol.Names;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/** One generated run with a generated stack. */
final class RandomRun {

    static final Seeds SEEDS = new Seeds(8, RandomRun::run);
    private static final List<String> ACTIONS =
            List.of("drain", "reboot", "update", "deploy", "volume", "restart", "rebalance", "other command", "fault");

    private final long seed;
    private final World world;
    private final Faults faults;
    private final StackFile file = new StackFile();

    private RandomRun(long seed, World world) {
        this.seed = seed;
        this.world = world;
        faults = new Faults(world);
    }

    private static Seeds.Report run(long seed, List<Long> steps) throws IOException {
        Dice dice = new Dice(seed, seed);
        try (World world = new World(seed, dice.pick(List.of(2, 2, 3, 3, 3, 4, 6)))) {
            RandomRun run = new RandomRun(seed, world);
            run.begin(dice);
            steps.stream().takeWhile(step -> world.violations.isEmpty()).forEachOrdered(run::step);
            if (world.violations.isEmpty()) {
                new Recovery(world).check();
            }
            Set<String> covered = new TreeSet<>(world.clients.calledMethods);
            covered.addAll(run.file.usedKeys);
            covered.addAll(world.manager.components);
            return new Seeds.Report(world.violations, world.log, covered);
        }
    }

    private void begin(Dice dice) {
        world.stops.enabled = true;
        if (dice.isEnabled("slow starts")) {
            world.hosts.forEach(host -> host.maxStartSeconds = 2);
        }
        world.run("swarm update --task-history-limit " + dice.oneOf("0", "1", "5"));
        for (String kind : List.of("secret", "config")) {
            world.run(Clients.ADMIN, kind + " create -l " + Stacks.LABEL + "=app app_" + kind + " -", "first");
        }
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
        if (world.services().isEmpty()) {
            deploy(Clients.ADMIN);
        } else {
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
            case "restart" -> operation.restart(() -> restart(user, service, dice));
            case "volume" ->
                world.view().volumes().all().stream()
                        .map(Names::of)
                        .sorted()
                        .findFirst()
                        .ifPresent(volume -> changeVolume(operation, volume, host, dice));
            case "rebalance" -> operation.rebalance();
            case "other command" -> world.run(otherCommand(service, host, dice));
            default -> faults.strike(dice);
        }
    }

    private void changeVolume(Operation operation, String volume, Host host, Dice dice) {
        String backup = "volume backup --target offsite " + volume + " --mode ";
        switch (dice.between(0, 5)) {
            case 0 -> operation.restart(() -> world.run(backup + "stop"));
            case 1, 2 -> {
                world.run(backup + "live");
                operation.move(volume, host, "restore -f --overwrite --target offsite --to");
            }
            default -> operation.move(volume, host, "move --to");
        }
    }

    private void restart(Principal user, Service service, Dice dice) {
        String kind = dice.oneOf("secret", "config", "service");
        if (kind.equals("service")) {
            world.log(user.user() + "> docker service update --force " + Names.of(service));
            world.clients.dockerUpdate(
                    user,
                    service,
                    spec -> spec.getTaskBuilder().setForceUpdate(spec.getTask().getForceUpdate() + 1));
        } else {
            world.run(user, kind + " update -d app_" + kind + " -", "content " + dice.between(1, 99));
        }
    }

    private void update(Operation operation, Principal user, Service service, String image, boolean docker) {
        operation.updateImage(Names.of(service), image, !docker, () -> {
            if (!docker) {
                return world.run(
                        user, "service update --no-resolve-image --image " + image + " " + Names.of(service), "");
            }
            Clients.Result result = world.clients.dockerUpdate(
                    user,
                    service,
                    spec -> spec.getTaskBuilder().getContainerBuilder().setImage(image));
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
                "stack rm app",
                "service rollback -d " + name,
                "service promote -d " + name,
                "service run " + name,
                "stack rollback -d app",
                "node drain --force " + host.nodeId,
                "volume update --relocate " + dice.oneOf("copy", "wait") + " " + name);
    }
}
