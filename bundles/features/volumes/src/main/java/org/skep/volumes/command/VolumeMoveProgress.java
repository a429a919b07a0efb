package org.skep.volumes.command;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.command.support.progress.ProgressDisplay;
import org.skep.command.support.progress.WaitLoop;
import org.skep.command.support.volume.MoveProgressLine;
import org.skep.control.Control;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.volume.VolumeSummary;

/** Waits for a move to end, and shows the progress. */
record VolumeMoveProgress(Control control, Session session) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /**
     * @throws SkepException if the move fails
     * @throws StillRunning if the user interrupts the wait
     */
    void await(List<Volume> group, String node) throws InterruptedException {
        String names = group.stream().map(Names::of).collect(Collectors.joining(", "));
        ProgressDisplay display = ProgressDisplay.forSession(session);
        Volume volume = WaitLoop.every(
                        POLL_INTERVAL, () -> control.volumes().get(group.get(0).getId()))
                .progress(current -> {
                    if (VolumeLocations.isMoving(current)) {
                        display.show(List.of(MoveProgressLine.of(names, current.getMove())));
                    }
                })
                .detachedMessage(
                        "Volume " + names + " is still moving in the background.\nUse `volume ls` to check progress.")
                .until(current -> !VolumeLocations.isMoving(current));
        if (volume.getMove().getPhase() == VolumeMove.Phase.FAILED) {
            throw SkepException.state(
                    "VOLUME_NOT_MOVED",
                    "cannot move volume " + names + " to " + node + ": "
                            + volume.getMove().getError(),
                    "the data is still on " + String.join(", ", new VolumeSummary(volume).nodes()));
        }
        display.show(List.of(MoveProgressLine.of(names, volume.getMove())));
        VolumeLocations.inState(volume, VolumeLocation.State.MOVED)
                .forEach(location -> session.err()
                        .println("WARNING! Node " + VolumeLocations.nodeName(location) + " still has its old copy"
                                + (location.getData().getExternal()
                                        ? ", because Skep did not create that engine volume."
                                        : ", which Skep deletes later.")));
    }
}
