package org.skep.backups.command;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.swarm.Swarm;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.restore.PendingVolume;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.control.status.ServiceState;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.stacks.StackMembers;
import org.skep.store.View;

/**
 * Prints the progress of a restore until the volumes have their data and the services run.
 *
 * @param stack {@link StackMembers#ANY_STACK} for the whole swarm
 */
record RestoreWaiter(Swarm swarm, ManagerStore store, String stack, ProgressLines progress, Poller poller) {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration MONITOR_PERIOD = Duration.ofSeconds(5);
    private static final String DETACHED = "The restore continues. \"service ps\" shows what the services wait for.";

    /** @param snapshots the volumes that the restore replaces */
    void await(List<PendingVolume> snapshots) throws InterruptedException {
        List<PendingVolume> failed = poller.poll(() -> showVolumes(snapshots))
                .detachedMessage(DETACHED)
                .until(pending -> pending.stream().allMatch(PendingVolume::keepsFailing));
        View view = store.localView();
        DataInventory inventory = new DataInventory(view);
        Map<Boolean, List<Volume>> byUse = undecided(inventory)
                .filter(volume ->
                        new StackMembers(stack, view).includes(volume.getSpec().getAnnotations()))
                .collect(Collectors.partitioningBy(
                        volume -> !inventory.servicesOf(volume).isEmpty()));
        byUse.get(false).forEach(volume -> progress.show("Warning: ", describeUndecided(inventory, volume)));
        requireNone(Stream.concat(
                        failed.stream().map(volume -> "volume " + volume.name() + ": " + volume.failure()),
                        byUse.get(true).stream().map(volume -> describeUndecided(inventory, volume)))
                .toList());
        requireNone(poller.poll(this::monitorServices, START_TIMEOUT)
                .detachedMessage(DETACHED)
                .until(List::isEmpty));
    }

    /** Returns the volumes that wait although they have no snapshot. */
    static Stream<Volume> undecided(DataInventory inventory) {
        return inventory
                .volumes()
                .filter(volume -> volume.hasPendingRestore()
                        && new PendingVolume(volume).snapshot().isEmpty());
    }

    static String describeUndecided(DataInventory inventory, Volume volume) {
        return (inventory.servicesOf(volume).isEmpty()
                        ? "volume " + Names.of(volume) + ", which no service uses, is not restored: "
                        : "the services of volume " + Names.of(volume) + " wait: ")
                + volume.getPendingRestore().getObstacle();
    }

    private static void requireNone(List<String> problems) {
        if (!problems.isEmpty()) {
            throw SkepException.state(
                    "RESTORE_INCOMPLETE",
                    "the restore is incomplete: " + String.join("; ", problems),
                    "\"service ls\" shows the services that run");
        }
    }

    /** Returns the volumes that still wait. */
    private List<PendingVolume> showVolumes(List<PendingVolume> snapshots) {
        List<PendingVolume> pending = new ArrayList<>();
        for (PendingVolume expected : snapshots) {
            Volume volume = store.localView().volumes().named(expected.name()).orElse(Volume.getDefaultInstance());
            progress.show("volume " + expected.name() + ": ", status(volume, expected.snapshot()));
            if (volume.hasPendingRestore()) {
                pending.add(new PendingVolume(volume));
            }
        }
        return pending;
    }

    private static String status(Volume volume, String snapshot) {
        VolumeBackupRun run = volume.getBackup().getRunsList().stream()
                .filter(VolumeBackupRun::hasRestore)
                .findFirst()
                .orElse(VolumeBackupRun.getDefaultInstance());
        if (volume.hasPendingRestore()) {
            return run.getStep().isEmpty() ? volume.getPendingRestore().getObstacle() : run.getStep();
        }
        return run.getSnapshotId().equals(snapshot)
                ? "restored"
                : "not restored, because another command has chosen the data";
    }

    /** A task without a health check may exit soon after its start, when it reads the restored data. */
    private List<String> monitorServices() throws InterruptedException {
        return poller.poll(this::showServices, MONITOR_PERIOD).until(waiting -> !waiting.isEmpty());
    }

    /** Describes the services that do not run yet. */
    private List<String> showServices() {
        View view = store.localView();
        List<String> waiting = new ArrayList<>();
        for (Service service : view.services().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .toList()) {
            ServiceSpec spec = service.getSpec();
            if (!ServiceValidator.isJob(spec) && new StackMembers(stack, view).includes(spec.getAnnotations())) {
                ServiceState state = ServiceState.of(
                        service, view.tasks().allOfService(service.getId()), view.nodes()::get, swarm.now());
                String prefix = "service " + state.name() + ": ";
                // An update stays paused even if all its tasks run.
                boolean runs = state.complete() && !state.updating();
                progress.show(prefix, runs ? "running" : state.reason());
                if (!runs) {
                    waiting.add(prefix + state.reason());
                }
            }
        }
        return waiting;
    }
}
