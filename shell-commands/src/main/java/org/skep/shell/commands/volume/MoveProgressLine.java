package org.skep.shell.commands.volume;

import org.skep.protocol.volume.VolumeMove;
import org.skep.shell.commands.listing.DecimalSize;
import org.skep.shell.commands.progress.ProgressLine;

/** Describes the progress of a move, for {@code node drain} and {@code volume move}. */
public final class MoveProgressLine {

    private MoveProgressLine() {}

    public static ProgressLine of(String name, VolumeMove move) {
        String phase =
                switch (move.getPhase()) {
                    case QUEUED, UNRECOGNIZED -> "preparing";
                    case COPYING -> "copying";
                    case STOPPING_TASKS -> "stopping the tasks";
                    case COPYING_CHANGES -> "copying the changes";
                    case REMOVING_SOURCE -> "starting the tasks";
                    case COMPLETED -> "moved";
                    case FAILED -> "failed";
                };
        String text = "volume " + name + ": " + phase;
        if (move.getPhase() != VolumeMove.Phase.COPYING) {
            return new ProgressLine("volume " + name, text, text);
        }
        String total = DecimalSize.print(move.getTotalBytes());
        return new ProgressLine(
                "volume " + name,
                text + " " + DecimalSize.print(Math.min(move.getTransferredBytes(), move.getTotalBytes())) + " of "
                        + total,
                text + " " + total);
    }
}
