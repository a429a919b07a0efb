package org.skep.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.TaskMount;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.simulation.host.BackupRepository;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;
import org.skep.simulation.host.DataObserver;
import org.skep.simulation.host.Host;
import org.skep.simulation.host.SimulatedVolumes;
import org.skep.simulation.manager.InitialState;
import org.skep.store.View;

/** One generated run with one volume, whose task writes before each step. */
final class VolumeRun implements DataObserver {
    private static final String VOLUME = "data";
    private static final int STORED_KEEP_LAST = 3;

    private final World world;
    private final String policy;
    private final Set<String> succeeded = new HashSet<>();
    private final List<View> swarmBackups = new ArrayList<>();
    /** The writes that this step may remove. */
    private final Set<String> named = new HashSet<>();
    /** The contents on which a task may start without a warning; any content if the set is empty. */
    private final Set<List<String>> upToDate = new HashSet<>();

    private Dice dice;
    private int writes;
    private int requestsUntilFault;
    private boolean hostLost;
    private boolean recordsLost;

    private VolumeRun(World world, Dice dice) {
        this.world = world;
        policy = dice.oneOf("copy", "copy", "empty", "wait", "restore", "restore");
        if (dice.random().nextBoolean()) {
            SimulatedVolumes migrated = world.hosts.get(0).volumes;
            migrated.write(VOLUME, migrated.open(VOLUME).with("migrated"));
            migrated.external.add(VOLUME);
        }
    }

    static Seeds.Report run(long seed, List<Long> steps) throws IOException {
        try (World world = new World(seed, 3)) {
            VolumeRun run = new VolumeRun(world, new Dice(seed, seed));
            world.hosts.forEach(host -> host.dataObserver = run);
            run.deploy();
            world.time.advance(5);
            steps.stream()
                    .takeWhile(step -> world.violations.isEmpty())
                    .forEachOrdered(step -> run.step(new Dice(seed, step)));
            return new Seeds.Report(world.violations, world.log, run.succeeded);
        }
    }

    private void step(Dice next) {
        dice = next;
        for (Container container : world.working("db")) {
            Data data = container.host.volumes.open(VOLUME).with(String.valueOf(++writes));
            container.host.volumes.write(VOLUME, data);
            setUpToDate(data);
        }
        Set<String> lost = storedWrites();
        boolean wasRunning = isRunning();
        named.clear();
        hostLost = false;
        requestsUntilFault = dice.between(0, 2) == 0 ? dice.between(1, 30) : 0;
        boolean mustKeepRunning = act(dice.pick(world.hosts)) && wasRunning;
        world.time.advance(5);
        requestsUntilFault = 0;
        world.time.advance(15);
        volume().filter(volume -> volume.getBackup().hasFailover()).ifPresent(any -> succeeded.add("failover"));

        lost.removeAll(named);
        lost.removeAll(storedWrites());
        world.require(lost.isEmpty(), "only the named data is deleted", lost);
        world.require(isRunning() || !mustKeepRunning || hostLost, "the task still runs", "db");
        // A restored or removed volume has no record of its earlier operations.
        world.hosts.forEach(host -> world.require(
                recordsLost || !host.isConnected() || host.volumes.downloaded.isEmpty(),
                "a restore leaves no files",
                host.name));
    }

    private Set<String> storedWrites() {
        return Stream.concat(world.hosts.stream().flatMap(host -> host.volumes.all().stream()), snapshots())
                .flatMap(data -> data.writes().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Stream<Data> snapshots() {
        return world.requests.repository.snapshots.stream().map(BackupRepository.Snapshot::data);
    }

    /** @return whether a running task must still run afterwards */
    private boolean act(Host host) {
        switch (dice.between(0, 20)) {
            case 0, 1 -> deploy();
            case 2 -> command("remove", "service rm db");
            case 3 -> command("scale", "service scale -d db=" + dice.between(0, 1));
            case 4 -> {
                command("drain", "node drain " + host.name);
                return List.of("copy", "restore").contains(policy);
            }
            case 5, 6 -> world.hosts.forEach(each -> world.run("node update --availability active " + each.name));
            case 7, 8 -> {
                command("move", "volume move -d data --to " + host.name);
                return true;
            }
            case 9 -> {
                command(
                        "backup",
                        "volume backup -d data --target offsite --keep-last 1 --mode "
                                + dice.oneOf("pause", "stop", "live"));
                return true;
            }
            case 10, 11 -> {
                restore(host);
                return true;
            }
            case 12 -> choose("start-empty", "", List.of());
            case 13 -> choose("use-node", " " + host.name, writesOn(host));
            case 14 -> removeVolume();
            case 15 ->
                volume().ifPresent(any -> {
                    world.log("swarm backup " + swarmBackups.size());
                    swarmBackups.add(world.view());
                });
            case 16, 17 -> returnToBackup(dice.oneOf("swarm restore", "force-new-cluster"));
            case 18 -> {
                world.log("power off " + host.name);
                host.powerOff(/* orderly= */ false);
            }
            case 19 -> new Faults(world).endAll();
            default -> {
                world.log("election");
                world.manager.electLeader();
                return true;
            }
        }
        return false;
    }

    private void deploy() {
        command(
                "deploy",
                world.services().isEmpty()
                        ? "service create -d --no-resolve-image --name db --mount source=data,target=/data db:good"
                        : "service scale -d db=1");
        world.run("backup schedule --volume data --target offsite '* * * * *' --keep-last " + STORED_KEEP_LAST);
        world.run("volume update data --relocate " + policy + (policy.equals("restore") ? " --restore-after 10s" : ""));
    }

    /** The task may start on the chosen content before the command returns. */
    private void choose(String flag, String value, List<String> chosen) {
        boolean added = !upToDate.isEmpty() && upToDate.add(chosen);
        if (!command(flag, "volume update data --" + flag + value) && added) {
            upToDate.remove(chosen);
        }
    }

    private void restore(Host host) {
        boolean overwrite = dice.between(0, 3) == 0;
        if (overwrite
                || volume().filter(volume -> VolumeLocations.isCurrentOn(volume, host.nodeId))
                        .isPresent()) {
            named.addAll(writesOn(host));
        }
        List<BackupRepository.Snapshot> saved = world.requests.repository.snapshots;
        String snapshot = saved.isEmpty() || dice.random().nextBoolean()
                ? ""
                : " --snapshot " + dice.pick(saved).listed().getId();
        command(
                "restore",
                "volume restore -d -f data --target offsite --to " + host.name + (overwrite ? " --overwrite" : "")
                        + snapshot);
    }

    private void removeVolume() {
        List<String> own = world.hosts.stream()
                .filter(host -> host.volumes.external.isEmpty())
                .flatMap(host -> writesOn(host).stream())
                .toList();
        if (volume().isPresent() && command("volume rm", "volume rm -f data")) {
            named.addAll(own);
            recordsLost = true;
            upToDate.clear();
        }
    }

    private void returnToBackup(String name) {
        if (!swarmBackups.isEmpty()) {
            int number = dice.between(0, swarmBackups.size() - 1);
            world.log(name + " " + number);
            View state = swarmBackups.get(number);
            world.replaceManager(
                    name.equals("swarm restore")
                            ? InitialState.restored(state, world.time.now())
                            : InitialState.forced(state));
            succeeded.add(name);
            recordsLost = true;
        }
    }

    private boolean command(String name, String line) {
        boolean accepted = world.run(line).succeeded();
        if (accepted) {
            succeeded.add(name);
        }
        return accepted;
    }

    /** Injects the step's fault into a move, a backup or a restore. */
    @Override
    public boolean responds(Host host) {
        if (!world.time.isOnOwnThread("skep-volume") || --requestsUntilFault != 0) {
            return true;
        }
        String fault = dice.oneOf("election", "power failure", "error");
        world.log("  " + fault + " during a request to " + host.name);
        if (fault.equals("election")) {
            world.manager.electLeader();
            Thread.currentThread().interrupt();
            return false;
        }
        if (fault.equals("power failure")) {
            hostLost = true;
            host.powerOff(/* orderly= */ false);
        }
        throw SkepException.state("VOLUME_FAILED", "injected fault", "");
    }

    @Override
    public void mounted(Container container, TaskMount mount, Data data) {
        boolean warned = world.view()
                .tasks()
                .get(container.task.id())
                .filter(task -> !task.getVolumeWarning().isEmpty())
                .isPresent();
        world.require(
                upToDate.isEmpty() || upToDate.contains(data.writes()) || warned,
                "a task starts on other data only with a warning",
                data.writes() + " instead of " + upToDate);
        setUpToDate(data);
    }

    private void setUpToDate(Data data) {
        upToDate.clear();
        upToDate.add(data.writes());
    }

    @Override
    public void restored(String volume, Data data) {
        if (!upToDate.isEmpty()) {
            upToDate.add(data.writes());
        }
    }

    @Override
    public void expired(Data snapshot, Data current) {
        succeeded.add("retention");
        world.require(
                snapshot.origin() == current.origin(),
                "retention removes no snapshot of other data",
                snapshot.writes());
        world.require(
                snapshots().filter(other -> other.origin() == snapshot.origin()).count() >= STORED_KEEP_LAST,
                "a backup does not shorten the stored retention",
                snapshot.writes());
        named.addAll(snapshot.writes());
    }

    private static List<String> writesOn(Host host) {
        return host.volumes.read(VOLUME).map(Data::writes).orElse(List.of());
    }

    private Optional<Volume> volume() {
        return world.view().volumes().named(VOLUME);
    }

    private boolean isRunning() {
        return !world.working("db").isEmpty();
    }
}
