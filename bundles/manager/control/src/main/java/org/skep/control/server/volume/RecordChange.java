package org.skep.control.server.volume;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.control.server.InUseCheck;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.Slots;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * Changes the record of a source for {@code --use-node} and {@code --start-empty}.
 *
 * @param service empty for all services
 */
record RecordChange(View view, Optional<Service> service) {
    /** The separate copies on which tasks run stay in use. */
    Volume startEmpty(Volume volume) {
        VolumeLease.requireIdle(volume);
        // A task that has not started may be about to be rejected because the data is missing.
        List<Task> running = tasks(volume)
                .filter(task -> task.getStatus().getStateValue() >= TaskState.STARTING_VALUE)
                .toList();
        InUseCheck.check(
                volume.hasHostPath() ? "bind mount" : "volume",
                Names.of(volume),
                "task",
                running.stream()
                        .filter(task -> new VolumeUse(view)
                                .ownVolumes(task, task.getNodeId()).stream()
                                        .anyMatch(own -> own.getId().equals(volume.getId())))
                        .map(TaskNames::of)
                        .toList());
        Volume changed = leave(volume);
        for (Task task : running) {
            Optional<VolumeLocation> copy = VolumeLocations.inUseOn(volume, task.getNodeId())
                    .filter(location -> location.getPerNode()
                            || location.getServicesOrDefault(Sources.serviceName(task), Slots.getDefaultInstance())
                                            .getNumbersCount()
                                    > 0);
            changed = copy.isPresent() ? VolumeLocations.with(changed, copy.get()) : changed;
        }
        // The task must not wait for a search either.
        Volume.Builder result =
                resetSurveys(changed, /* mayCreate= */ true).setSearched(true).clearPendingRestore();
        // A path without its own record would otherwise join a parent or a subdirectory again.
        boolean isForEach = service.isPresent()
                || volume.hasHostPath() && VolumeLocations.records(volume).isEmpty();
        selectedServices(volume)
                .filter(name -> isForEach
                        && running.isEmpty()
                        && !result.getStartsEmptyList().contains(name))
                .forEach(result::addStartsEmpty);
        return result.build();
    }

    /** Makes the location the only record of the services, also of a service with separate data on each node. */
    Volume useLocation(Volume volume, VolumeLocation chosen) {
        VolumeLocation.Builder location = chosen.toBuilder();
        Optional<VolumeLocation> earlier = VolumeLocations.inUseOn(volume, chosen.getNodeId());
        earlier.filter(any -> service.isPresent())
                .ifPresent(shared -> location.putAllServices(shared.getServicesMap()));
        List<String> names = selectedServices(volume).toList();
        names.forEach(name -> location.putServices(name, Slots.getDefaultInstance()));
        return resetSurveys(VolumeLocations.with(leave(volume), location.build()), /* mayCreate= */ false)
                .setSingleNode(true)
                .setSearched(true)
                .clearPendingRestore()
                .clearStartsEmpty()
                .addAllStartsEmpty(volume.getStartsEmptyList().stream()
                        .filter(name -> !names.contains(name))
                        .toList())
                .build();
    }

    void requireNoTasksElsewhere(Volume volume, Node node) {
        tasks(volume)
                .filter(task -> !task.getNodeId().equals(node.getId()))
                .findFirst()
                .ifPresent(task -> {
                    throw VolumeMoveValidator.refused(
                            "task " + TaskNames.of(task) + " uses " + VolumeLocations.describe(volume)
                                    + " on another node",
                            "scale the service to 0 first");
                });
    }

    /** Marks the data as outdated, except for the records that other services keep. */
    private Volume leave(Volume volume) {
        if (service.isEmpty()) {
            return VolumeLocations.withoutCurrent(volume);
        }
        String name = Names.of(service.get());
        Volume.Builder changed = volume.toBuilder()
                .clearAssignments()
                .addAllAssignments(volume.getAssignmentsList().stream()
                        .filter(location -> !location.containsServices(name))
                        .toList());
        for (VolumeLocation.Builder location : changed.getLocationsBuilderList()) {
            if (location.containsServices(name)
                    && location.removeServices(name).getServicesMap().keySet().stream()
                            .allMatch(other -> view.services().named(other).isEmpty())) {
                location.setState(VolumeLocation.State.OUTDATED);
            }
        }
        return changed.build();
    }

    /** The new directory may be on another kind of storage. */
    private Volume.Builder resetSurveys(Volume volume, boolean mayCreate) {
        Volume.Builder changed = volume.toBuilder();
        volume.getHostPath().getUsesMap().forEach((id, use) -> {
            if (service.isEmpty() || service.get().getId().equals(id)) {
                changed.getHostPathBuilder()
                        .putUses(
                                id,
                                use.toBuilder()
                                        .clearStorage()
                                        .setProvided(use.getProvided() && !mayCreate)
                                        .build());
            }
        });
        return changed;
    }

    private Stream<Task> tasks(Volume volume) {
        return new VolumeUse(view)
                .liveTasks(volume).stream().filter(task -> VolumeUse.isActive(task) && isSelected(task));
    }

    private Stream<String> selectedServices(Volume volume) {
        return new VolumeUse(view)
                .users(volume)
                .map(VolumeUse.User::task)
                .filter(task -> isSelected(task) && !new Sources(view).isGlobal(task))
                .map(Sources::serviceName);
    }

    private boolean isSelected(Task task) {
        return service.isEmpty() || service.get().getId().equals(task.getServiceId());
    }
}
