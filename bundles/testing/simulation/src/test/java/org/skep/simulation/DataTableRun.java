package org.skep.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.skep.api.runtime.TaskMount;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.TaskNames;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.DataRow.Result;
import org.skep.rules.placement.DataTable;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;
import org.skep.simulation.host.DataObserver;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/** One generated run, in which the data table is the oracle for what each replacement finds in its mounts. */
final class DataTableRun implements DataObserver {
    static final Seeds SEEDS = new Seeds(5, DataTableRun::run);

    private static final String DEPLOY = "stack deploy -d --resolve-image never -c - app";

    /** One mount of a working task before an operation. */
    private record Before(Container container, TaskMount mount, DataRow row, List<String> markers) {}

    private final long seed;
    private final World world;
    private final DataTableFile file;
    private final Set<String> covered = new TreeSet<>();

    /** By task ID and target, the markers at the task's start. */
    private final Map<String, List<String>> found = new HashMap<>();

    /** The mounts, as in {@link #found}, whose task has started while the slot's previous task worked on that data. */
    private final Set<String> secondWriters = new HashSet<>();

    private DataTableRun(long seed, World world, Dice dice) {
        this.seed = seed;
        this.world = world;
        world.hosts.forEach(host -> host.dataObserver = this);
        file = new DataTableFile(world, dice);
    }

    private static Seeds.Report run(long seed, List<Long> steps) throws IOException {
        try (World world = new World(seed, 3)) {
            DataTableRun run = new DataTableRun(seed, world, new Dice(seed, seed));
            run.deploy();
            run.covered.addAll(run.file.used);
            steps.stream().takeWhile(step -> world.violations.isEmpty()).forEachOrdered(run::step);
            return new Seeds.Report(world.violations, world.log, run.covered);
        }
    }

    private void deploy() {
        world.require(world.run(Clients.ADMIN, DEPLOY, file.text).succeeded(), "the generated file is valid", "");
        world.time.advance(30);
    }

    @Override
    public void mounted(Container container, TaskMount mount, Data data) {
        String key = container.task.id() + mount.target();
        found.put(key, data.writes());
        if (world.working(container.service()).stream()
                .anyMatch(other ->
                        other.slot().equals(container.slot()) && data.writes().contains(other.task.id()))) {
            secondWriters.add(key);
        }
        if (!mount.readOnly()) {
            container.host.write(Container.source(mount), data.with(container.task.id()));
        }
    }

    private void step(long stepSeed) {
        Dice dice = new Dice(seed, stepSeed);
        Host host = dice.pick(world.hosts);
        List<Before> all = observe();
        List<Before> onHost = all.stream()
                .filter(before -> before.container().host.equals(host))
                .toList();
        switch (dice.between(0, 6)) {
            case 0 -> update(all, Names.of(dice.pick(world.services())));
            case 1 -> drain(onHost, host);
            case 2 -> fail(onHost, host);
            case 3 -> reboot(onHost, host, dice);
            case 4 -> redeploy(all);
            case 5 -> {
                world.run("service scale -d " + Names.of(dice.pick(world.services())) + "=" + dice.between(1, 3));
                world.time.advance(20);
            }
            default ->
                world.run("volume update "
                        + dice.pick(file.used.isEmpty() ? DataTableFile.SOURCES : List.copyOf(file.used))
                                .replaceFirst("^(?!/)", "app_")
                        + " --relocate " + dice.oneOf("wait", "empty"));
        }
    }

    private List<Before> observe() {
        List<DataRow> rows = DataTable.of(world.view(), world.requests, world.services());
        rows.forEach(row -> {
            world.log("  %s %s %s: %s, %s, %s"
                    .formatted(
                            row.getService(),
                            row.getSource(),
                            row.getNodesList(),
                            row.getUpdate(),
                            row.getDrain(),
                            row.getFailure()));
            world.require(
                    row.getRemedy().isEmpty() == (row.getUpdate() == Result.KEEPS && row.getFailure() == Result.KEEPS),
                    "each row that waits or starts empty has a remedy",
                    row);
        });
        List<Before> all = new ArrayList<>();
        for (Container container :
                world.hosts.stream().flatMap(host -> host.working().stream()).toList()) {
            for (TaskMount mount : container.mounts()) {
                Optional<DataRow> row = rows.stream()
                        .filter(each -> each.getService().equals(container.service())
                                && each.getTarget().equals(mount.target()))
                        .findFirst();
                world.require(row.isPresent() || mount.readOnly(), "each writable mount has a row", container);
                world.require(
                        row.filter(each -> !each.getShared()
                                        && !each.getNodesList().contains(container.host.name))
                                .isEmpty(),
                        "the row names the task's node",
                        container);
                row.ifPresent(each -> all.add(new Before(
                        container,
                        mount,
                        each,
                        container.host.open(Container.source(mount)).writes())));
            }
        }
        return all;
    }

    private void update(List<Before> all, String service) {
        world.run("service update -d --force " + service);
        world.time.advance(60);
        all.stream()
                .filter(before -> before.container().service().equals(service))
                .forEach(before -> check("update", before, before.row().getUpdate()));
    }

    private void drain(List<Before> onHost, Host host) {
        world.run("node drain --wait --timeout 2m " + host.nodeId);
        world.time.advance(60);
        // A global task runs as long as a replica blocks the drain.
        onHost.stream()
                .filter(before -> !isGlobal(before) || !before.container().isWorking())
                .forEach(before -> check("drain", before, before.row().getDrain()));
        world.run("node update --availability active " + host.nodeId);
        world.time.advance(30);
        checkReturn(onHost, DataRow::getDrain);
    }

    private void fail(List<Before> onHost, Host host) {
        world.log(host.name + " fails");
        host.powerOff(/* orderly= */ false);
        world.time.advance(60);
        onHost.forEach(before -> check("failure", before, before.row().getFailure()));
        host.startDaemon();
        world.time.advance(40);
        checkReturn(onHost, DataRow::getFailure);
    }

    /** Without the disk, a task may only do what it does after a failure of its node. */
    private void reboot(List<Before> onHost, Host host, Dice dice) {
        world.log(host.name + " boots without its disk");
        host.powerOff(/* orderly= */ true);
        host.unmountDisk(dice.random().nextBoolean());
        host.startDaemon();
        world.time.advance(60);
        onHost.stream()
                .filter(before -> before.mount().source().startsWith("/srv") && !mayStartEmpty(before))
                .forEach(before -> check("reboot", before, before.row().getFailure()));
        // A task with the policy empty has started on the root disk.
        host.powerOff(/* orderly= */ true);
        host.mountDisk();
        host.startDaemon();
        world.time.advance(60);
        checkReturn(onHost, DataRow::getFailure);
    }

    private void redeploy(List<Before> all) {
        world.run("stack rm app");
        world.time.advance(20);
        deploy();
        // The file sets the number of replicas back, so only the data on one node has a known successor.
        all.stream()
                .filter(before -> before.row().getType() != DataRow.Type.ANONYMOUS)
                .filter(before -> !before.row().getSeparate()
                        && !mayStartEmpty(before)
                        && before.row().getUpdate() != Result.WAITS)
                .forEach(before -> replacement(before)
                        .ifPresent(
                                next -> world.require(hasMarkers(next, before), "a new stack finds the data", next)));
        covered.add("redeploy");
    }

    private void checkReturn(List<Before> waiting, Function<DataRow, Result> column) {
        waiting.stream()
                .filter(before -> column.apply(before.row()) == Result.WAITS
                        && before.row().getUpdate() != Result.WAITS)
                .filter(before -> !mayStartEmpty(before))
                .forEach(before -> world.require(
                        before.container().isWorking()
                                || replacement(before)
                                        .filter(next -> hasMarkers(next, before))
                                        .isPresent(),
                        "a task that has waited finds its data",
                        before.container()));
    }

    private void check(String operation, Before before, Result promised) {
        Optional<Container> next = replacement(before);
        boolean isSecondWriter = next.filter(task ->
                        secondWriters.contains(task.task.id() + before.mount().target()))
                .isPresent();
        boolean isTrue = switch (promised) {
            case KEEPS, MOVES ->
                next.filter(task -> hasMarkers(task, before)).isPresent()
                        && (!isSecondWriter || before.row().getShared());
            case TWO_WRITERS -> isSecondWriter;
            case WAITS -> next.isEmpty();
            case BLOCKS -> before.container().isWorking();
            default ->
                next.filter(task -> !found.get(task.task.id() + before.mount().target())
                                .contains(before.container().task.id()))
                        .isPresent();
        };
        covered.addAll(List.of(operation + " " + promised, before.row().getType() + " " + promised));
        world.require(
                isTrue,
                "the table is true",
                operation + " " + promised + ": " + before.container() + " at "
                        + before.mount().target() + ", replaced by " + next + "; " + pendingReasons());
    }

    private List<String> pendingReasons() {
        return world.view().tasks().all().stream()
                .filter(task ->
                        VolumeUse.isActive(task) && !task.getStatus().getErr().isEmpty())
                .map(task -> TaskNames.of(task) + ": " + task.getStatus().getErr())
                .toList();
    }

    private boolean hasMarkers(Container next, Before before) {
        return found.get(next.task.id() + before.mount().target()).containsAll(before.markers());
    }

    private Optional<Container> replacement(Before before) {
        return world.working(before.container().service()).stream()
                .filter(other -> !other.equals(before.container())
                        && other.slot().equals(before.container().slot()))
                .findFirst();
    }

    private boolean isGlobal(Before before) {
        return world.view()
                .services()
                .named(before.container().service())
                .orElseThrow()
                .getSpec()
                .hasGlobal();
    }

    private boolean mayStartEmpty(Before before) {
        Service service =
                world.view().services().named(before.container().service()).orElseThrow();
        return new Sources(world.view())
                .of(VolumeUse.sampleTask(service, 1)).stream()
                        .anyMatch(source -> source.name().equals(before.row().getSource()) && source.mayStartEmpty());
    }
}
