package org.skep.simulation;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.skep.protocol.Names;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/**
 * One generated run of routine work on a stack with data: renames, a staging copy, scaling, drains and rollbacks.
 * {@link DataGuarantees} and {@link Markers} judge it.
 */
final class RenameRun {
    static final Seeds SEEDS = new Seeds(8, RenameRun::run);

    /** The database has a named volume, and an anonymous volume if its image declares one. */
    private record Project(String stack, String service, String volume, String image) {
        /** The application and its worker are one program, and must keep sharing their volume. */
        String text() {
            return """
                    services:
                      %s: {image: '%s:good', volumes: ['db:/data']}
                      app: {image: 'app:good', volumes: ['files:/files']}
                      worker: {image: 'app:good', volumes: ['files:/files']}
                      sessions: {image: '%s:good'}
                    volumes: {db: {name: %s}, files: {}}
                    """.formatted(service, image, Container.IMAGE_WITH_VOLUME, volume);
        }
    }

    private final long seed;
    private final World world;
    private final Set<String> covered = new TreeSet<>();
    private Project project;
    private int names;

    private RenameRun(long seed, World world, Dice dice) {
        this.seed = seed;
        this.world = world;
        project = new Project("app", "db", "data", dice.oneOf("db", Container.IMAGE_WITH_VOLUME));
    }

    private static Seeds.Report run(long seed, List<Long> steps) throws IOException {
        Dice dice = new Dice(seed, seed);
        try (World world = new World(seed, 3)) {
            RenameRun run = new RenameRun(seed, world, dice);
            world.stops.enabled = true;
            world.run("swarm update --task-history-limit " + dice.oneOf("0", "5"));
            world.require(run.deploy("first deploy", run.project, ""), "the generated file is valid", run.project);
            world.time.advance(30);
            steps.stream().takeWhile(step -> world.violations.isEmpty()).forEachOrdered(run::step);
            return new Seeds.Report(world.violations, world.log, run.covered);
        }
    }

    private void step(long stepSeed) {
        Dice dice = new Dice(seed, stepSeed);
        Host host = dice.pick(world.hosts);
        switch (dice.between(0, 10)) {
            case 0 -> renameService(dice.oneOf("", "--prune "));
            case 1 -> renameVolume(dice);
            case 2 -> renameStack(dice);
            case 3 -> changeMount(dice);
            case 4 -> scaleToZeroAndBack(dice);
            case 5 -> {
                command("drain", "node drain --wait --timeout 1m " + host.nodeId);
                world.run("node update --availability active " + host.nodeId);
            }
            case 6 -> command("move", "volume move --to " + host.nodeId + " " + project.volume());
            case 7 ->
                command(
                        "rollback",
                        dice.oneOf("stack rollback -d " + project.stack(), "service rollback -d " + database()));
            case 8 -> addCopy(dice);
            case 9 -> {
                world.guarantees.deletionIsNamed = true;
                world.clients.oldCopies("ID").forEach(id -> command("old-copy rm", "old-copy rm -f " + id));
                world.guarantees.deletionIsNamed = false;
            }
            default -> {
                new Faults(world).strike(dice);
                world.time.advance(80);
            }
        }
        world.time.advance(40);
    }

    private void renameService(String prune) {
        String other = project.service().equals("db") ? "db" + StopOrders.RENAMED : "db";
        deploy("service rename", new Project(project.stack(), other, project.volume(), project.image()), prune);
    }

    private void renameVolume(Dice dice) {
        deploy(
                "volume rename",
                new Project(project.stack(), project.service(), newVolume(dice), project.image()),
                "--prune ");
    }

    private String newVolume(Dice dice) {
        String name = "data" + ++names;
        if (dice.random().nextBoolean() && command("volume create", "volume create " + name)) {
            world.guarantees.permittedEmpty.add(name);
        }
        return name;
    }

    /** Without the removal, this is a staging copy of the stack. */
    private void renameStack(Dice dice) {
        boolean removes = dice.random().nextBoolean() && command("stack rm", "stack rm " + project.stack());
        boolean accepted = deploy(
                "stack rename", new Project("app" + ++names, project.service(), project.volume(), project.image()), "");
        if (removes && accepted) {
            world.guarantees.forgetSources();
        }
    }

    private void changeMount(Dice dice) {
        String volume = newVolume(dice);
        world.view().services().named(database()).ifPresent(service -> {
            world.log("docker service update --mount-add " + volume);
            Clients.Result result = world.clients.dockerUpdate(
                    Clients.ADMIN,
                    service,
                    spec -> spec.getTaskBuilder()
                            .getContainerBuilder()
                            .getMountsBuilder(0)
                            .setSource(volume));
            covered.add(result.succeeded() ? "Docker's API" : "refused in Docker's API");
        });
    }

    /** The original may be stopped while the user creates the copy. */
    private void addCopy(Dice dice) {
        boolean stops = dice.random().nextBoolean() && command("scale", "service scale -d " + database() + "=0");
        command(
                "copy",
                "service create -d --no-resolve-image --name copy --mount source=%s,target=/data %s:good2"
                        .formatted(project.volume(), project.image()));
        world.time.advance(10);
        boolean started = command("scale", "service scale -d " + database() + "=1");
        world.time.advance(10);
        world.run("service rm copy");
        world.guarantees.forgetSources();
        if (stops && !started) {
            world.run("service scale -d " + database() + "=1");
        }
    }

    private void scaleToZeroAndBack(Dice dice) {
        String service = project.stack() + "_sessions";
        Optional<Data> before = anonymousData(service);
        boolean stops = dice.random().nextBoolean();
        command("stop", stops ? "stack stop -d " + project.stack() : "service scale -d " + service + "=0");
        world.time.advance(dice.pick(List.of(0, 1, 30)));
        command("start", stops ? "stack start -d " + project.stack() : "service scale -d " + service + "=1");
        world.time.advance(20);
        before.ifPresent(data -> world.require(
                anonymousData(service)
                        .filter(after -> after.origin() == data.origin())
                        .isPresent(),
                "a replica that returns gets its anonymous volume",
                service));
    }

    private Optional<Data> anonymousData(String service) {
        return world.working(service).stream()
                .flatMap(container -> container.mounts().stream()
                        .filter(mount -> mount.target().equals(Container.IMAGE_VOLUME))
                        .flatMap(mount -> container.host.read(Container.source(mount)).stream()))
                .findFirst();
    }

    /** A rollback can undo a rename. */
    private String database() {
        return world.services().stream()
                .map(Names::of)
                .filter(name -> name.startsWith(project.stack() + "_db"))
                .findFirst()
                .orElse(project.stack() + "_db");
    }

    private boolean deploy(String kind, Project next, String flags) {
        boolean accepted = world.run(
                        Clients.ADMIN,
                        "stack deploy -d --resolve-image never " + flags + "-c - " + next.stack(),
                        next.text())
                .succeeded();
        covered.add(accepted ? kind : "refused " + kind);
        project = accepted ? next : project;
        return accepted;
    }

    private boolean command(String kind, String line) {
        boolean accepted = world.run(line).succeeded();
        covered.add(accepted ? kind : "refused " + kind);
        return accepted;
    }
}
