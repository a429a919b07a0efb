package org.skep.volumes.backup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.server.volume.VolumeMoveValidator;
import org.skep.control.server.volume.VolumeRestart;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RecoveryPoints;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.Failover;
import org.skep.protocol.volume.RecoveryPoint;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.View;

/**
 * Restores a group of volumes whose node is down. One transaction switches all volumes. Until then, the copies on the
 * destination count as incomplete, so a new leader can repeat the run, and the return of the node cancels the run.
 */
record FailoverProcedure(RunGroup group) {
    void run() throws InterruptedException {
        View view = group.store.view();
        VolumeRun first = group.members().get(0);
        requireNeeded(view);
        Node node = new BackupNodes(view).withId(first.run().getRestore().getNode());
        Runnable check = () -> {
            group.checkNotEnded();
            requireNeeded(group.store.view());
        };
        group.showStep("waiting for the images of the tasks");
        VolumeRestart.prepare(group.store, this::tasks, node, group.nodes(check));

        Map<String, UnaryOperator<Volume>> switches = new HashMap<>();
        for (VolumeRun member : group.members()) {
            switches.put(member.volumeId(), restore(member, node, check));
        }
        check.run();
        VolumeMoveValidator.requireAvailable(new BackupNodes(group.store.view()).withId(node.getId()));
        // The same transaction ends the run, because a repeated run would overwrite the writes of the new tasks.
        group.lease.update(
                this::requireNeeded,
                volume -> BackupRuns.succeed(
                        switches.get(volume.getId()).apply(volume), first.run().getId(), group.clock.instant()));
    }

    /** Returns the change that makes the installed snapshot the current data. */
    private UnaryOperator<Volume> restore(VolumeRun member, Node node, Runnable check) throws InterruptedException {
        Failover failover = member.run().getFailover();
        RecoveryPoint point = failover.getPoint();
        SnapshotProcedures procedures = new SnapshotProcedures(member);
        boolean isOwnCopy = VolumeLocations.find(member.volume(), node.getId())
                .filter(copy -> copy.getState() == VolumeLocation.State.INCOMPLETE)
                .isPresent();
        VolumeData replaced = procedures.requireReplaceable(node, isOwnCopy);
        member.update(volume -> VolumeLocations.with(volume, node, VolumeLocation.State.INCOMPLETE));
        VolumeBackupStep.Builder step = member.step(point.getTarget(), member.name())
                .setSnapshot(point.getSnapshotId())
                .setSeries(point.getSeries());
        VolumeBackupStepResult downloaded = procedures.download(node, step, check);
        group.call(node, step.setAction(VolumeBackupStep.Action.INSTALL), check);
        return volume -> {
            Volume.Builder switched =
                    RecoveryPoints.with(procedures.switchedTo(volume, node, replaced, downloaded), point).toBuilder();
            switched.getLocationsBuilderList().stream()
                    .filter(copy -> copy.getNodeId().equals(failover.getNodeId()))
                    .forEach(copy -> copy.setFenced(true));
            switched.getBackupBuilder()
                    .setFailover(failover.toBuilder().setRestoredAt(Times.timestamp(group.clock.instant())));
            return switched.build();
        };
    }

    private Optional<FailoverRules.Group> currentGroup(View view) {
        return view.volumes()
                .get(group.members().get(0).volumeId())
                .flatMap(volume -> FailoverRules.group(view, volume));
    }

    private List<Task> tasks(View view) {
        return currentGroup(view).map(current -> current.tasks(view)).orElse(List.of());
    }

    private void requireNeeded(View view) {
        Failover failover = group.members().get(0).run().getFailover();
        // A node that has failed again has another time, and may have newer data.
        boolean hasReturned = view.nodes()
                .get(failover.getNodeId())
                .map(Node::getStatus)
                .filter(status -> status.getState() != NodeStatus.State.DOWN
                        || status.hasSince() && !status.getSince().equals(failover.getFailedAt()))
                .isPresent();
        Optional<FailoverRules.Group> current = currentGroup(view);
        if (hasReturned
                || !current.map(found -> found.source().getNodeId()).equals(Optional.of(failover.getNodeId()))) {
            throw SkepException.state(
                    "CANCELLED", "node " + failover.getHostname() + " has returned with the current data", "");
        }
        Set<String> required =
                current.orElseThrow().volumes().stream().map(Volume::getId).collect(Collectors.toSet());
        if (current.orElseThrow().delay().isEmpty()
                || !required.equals(
                        group.members().stream().map(VolumeRun::volumeId).collect(Collectors.toSet()))) {
            throw SkepException.state("CANCELLED", "the policy or the volumes of the services have changed", "");
        }
    }
}
