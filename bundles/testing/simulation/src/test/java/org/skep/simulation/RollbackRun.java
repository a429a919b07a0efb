package org.skep.simulation;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.rules.Revisions;
import org.skep.simulation.manager.Clients;

/** One generated run of releases and rollbacks. Only what the hosts have run determines the expected target. */
final class RollbackRun {
    static final Seeds SEEDS = new Seeds(8, RollbackRun::run);
    private static final List<String> SERVICES = List.of("web", "api", "worker");
    private static final int SETTLE_SECONDS = 75;

    private final World world;
    private final JobExecutions executions;
    private final Map<String, String> file = new TreeMap<>(Map.of("migrate", "good0", "web", "good0", "api", "good0"));
    private final Set<String> everServed = new HashSet<>();
    private final Set<String> updatedLater = new HashSet<>();
    private final Set<String> released = new HashSet<>();
    private final Set<String> covered = new HashSet<>();
    private Map<String, String> target = Map.of();
    private int number;
    private String schema = "schema0";

    private RollbackRun(World world) {
        this.world = world;
        executions = new JobExecutions(world, "app_migrate");
    }

    private static Seeds.Report run(long seed, List<Long> steps) throws IOException {
        try (World world = new World(seed, 2)) {
            RollbackRun run = new RollbackRun(world);
            Dice dice = new Dice(seed, seed);
            world.run("swarm update --task-history-limit " + dice.oneOf("0", "5"));
            world.run(Clients.ADMIN, "secret create password -", "password0");
            run.deploy("", dice);
            if (dice.isEnabled("no history")) {
                world.log("the stack has no history, as after a deploy from Docker's client");
                world.manager.store.write(tx -> Revisions.forget(tx, Revisions.ofStack("app")));
            }
            steps.stream()
                    .takeWhile(step -> world.violations.isEmpty())
                    .forEachOrdered(step -> run.step(new Dice(seed, step)));
            return new Seeds.Report(world.violations, world.log, run.covered);
        }
    }

    private void step(Dice dice) {
        number++;
        String service = dice.pick(SERVICES);
        switch (dice.between(0, 7)) {
            case 0, 1 -> rollBack();
            case 2 -> update(service, dice.oneOf("app:good" + number, target.getOrDefault(service, "app:good0")));
            case 3 -> kill(service);
            default -> release(dice);
        }
        if (dice.uses("rotations")) {
            rotateSecret();
        }
        history().stream()
                .filter(revision -> revision.getRelease().getResult() == StackRelease.Result.SUCCEEDED)
                .flatMap(revision -> revision.getStack().getServicesList().stream())
                .filter(ServiceSpec::hasReplicated)
                .map(spec -> spec.getTask().getContainer().getImage())
                .forEach(image -> world.require(everServed.contains(image), "a successful release has served", image));
    }

    private void release(Dice dice) {
        updatedLater.clear();
        file.replaceAll((name, tag) -> tag.startsWith("good") ? tag : "good" + number);
        file.put("web", "good" + number);
        Stream.of("migrate", "api", "worker").filter(dice::uses).forEach(name -> file.put(name, "good" + number));
        String fault = dice.oneOf("none", "crash", "crash", "slow recovery", "host down", "unchanged service");
        String victim = dice.pick(List.copyOf(file.keySet()));
        world.log("fault: " + fault + ", " + victim);
        switch (fault) {
            case "crash" -> file.put(victim, "crash" + number);
            case "slow recovery" -> world.hosts.get(0).failingServices.add("app_" + victim);
            case "host down" -> world.hosts.get(1).powerOff(/* orderly= */ false);
            case "unchanged service" -> {
                world.hosts.get(1).failingServices.add("app_db");
                world.working("app_db").forEach(container -> container.end(1));
            }
            default -> {}
        }
        world.time.advance(dice.pick(List.of(1, 40)));
        target = serving();
        everServed.addAll(target.values());
        released.clear();
        file.keySet().stream()
                .filter(name -> !("app:" + file.get(name)).equals(target.get(name)))
                .forEach(released::add);
        boolean automatic = dice.random().nextBoolean();
        if (dice.random().nextBoolean()) {
            schema = "schema" + number;
        }
        deploy(automatic ? "--rollback-on-failure " : "", dice);
        new Faults(world).endAll();
        settle();
        if (fault.equals("slow recovery")) {
            // The restart delay has grown.
            settle();
        }
        if (automatic && fault.equals("crash")) {
            checkTarget("automatic rollback");
        } else if (!fault.equals("crash") && !fault.equals("slow recovery")) {
            world.require(("app:good" + number).equals(serving().get("web")), "a good release stays", serving());
            String version = "app:" + file.get("migrate") + " " + schema;
            world.require(executions.completed.contains(version), "a release has run its migration", version);
        } else if (automatic) {
            target = Map.of();
        }
    }

    private void deploy(String flags, Dice dice) {
        StringBuilder text = new StringBuilder(
                "services:\n  db: {image: 'app:good0', deploy: {placement: {constraints: [node.hostname==host2]}}}\n");
        file.forEach((name, tag) -> {
            String keys = name.equals("migrate")
                    ? "command: finite, configs: [schema], secrets: [password], deploy: {mode: replicated-job"
                    : (dice.isEnabled("waits: " + name) || name.equals("web")
                                    ? "depends_on: {migrate: {condition: service_completed_successfully}}, "
                                    : "")
                            + "deploy: {update_config: {order: "
                            + (dice.isEnabled("order: " + name) ? "start-first" : "stop-first") + "}";
            text.append("  %s: {image: 'app:%s', %s, placement: {constraints: [node.hostname==host1]}}}\n"
                    .formatted(name, tag, keys));
        });
        text.append("configs: {schema: {content: %s}}\nsecrets: {password: {external: true}}\n".formatted(schema));
        world.require(
                world.run(Clients.ADMIN, "stack deploy -d --resolve-image never -c - " + flags + "app", text.toString())
                        .succeeded(),
                "the generated file is valid",
                "app");
        settle();
    }

    private void update(String name, String image) {
        world.view().services().named("app_" + name).ifPresent(service -> {
            String before = serving().get(name);
            world.log("docker service update --image " + image + " " + name);
            world.clients.dockerUpdate(
                    Clients.ADMIN,
                    service,
                    spec -> spec.getTaskBuilder().getContainerBuilder().setImage(image));
            settle();
            if (image.equals(serving().get(name)) && !image.equals(before)) {
                updatedLater.add(name);
            } else if (!released.contains(name)) {
                // The rollback may or may not unblock this update.
                target = Map.of();
            }
        });
    }

    private void rotateSecret() {
        List<String> before = List.copyOf(executions.completed);
        world.run(Clients.ADMIN, "secret update -d password -", "password" + number);
        settle();
        world.require(executions.completed.equals(before), "a rotation repeats no migration", executions.completed);
    }

    private void kill(String name) {
        Map<String, String> before = serving();
        world.log("kill " + name);
        world.working("app_" + name).forEach(container -> container.end(1));
        settle();
        world.require(serving().entrySet().containsAll(before.entrySet()), "a killed task restarts", name);
    }

    private void rollBack() {
        if (target.isEmpty()) {
            return;
        }
        Map<String, String> before = serving();
        int logged = world.log.size();
        var result = world.run("stack rollback -d app");
        settle();
        world.require(result.succeeded(), "a rollback requires no flag", "app");
        for (String name : updatedLater) {
            if (!Objects.equals(before.get(name), serving().get(name))) {
                covered.add("later update");
                world.require(
                        result.output()
                                .lines()
                                .anyMatch(line -> line.contains("a later update") && line.contains(name)),
                        "a rollback names the later updates that it undoes",
                        name);
            }
        }
        world.require(
                world.log.stream().skip(logged).noneMatch(line -> line.contains("starts: app_migrate")),
                "a rollback repeats no migration",
                "app");
        checkTarget("rollback");
    }

    private void checkTarget(String kind) {
        covered.add(kind);
        target.forEach((name, image) -> world.require(
                !released.contains(name) || image.equals(serving().get(name)),
                "a rollback returns to what was serving",
                target + " but " + serving()));
        target = Map.of();
    }

    private void settle() {
        world.time.advance(SETTLE_SECONDS);
        everServed.addAll(serving().values());
    }

    private Map<String, String> serving() {
        Map<String, String> images = new TreeMap<>();
        SERVICES.forEach(
                name -> world.working("app_" + name).forEach(container -> images.put(name, container.image())));
        return images;
    }

    private List<Revision> history() {
        return Revisions.of(world.view(), Revisions.ofStack("app"));
    }
}
