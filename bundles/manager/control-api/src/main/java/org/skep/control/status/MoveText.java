package org.skep.control.status;

import org.skep.protocol.value.DecimalSize;
import org.skep.protocol.volume.VolumeMove;

/** Describes the move of the volume with the given name. */
public record MoveText(String name, VolumeMove move) {

    public String withProgress() {
        return describe(DecimalSize.print(Math.min(move.getTransferredBytes(), move.getTotalBytes())) + " of ");
    }

    /** Returns a text that changes only with the phase. */
    public String withoutProgress() {
        return describe("");
    }

    private String describe(String transferred) {
        String phase = switch (move.getPhase()) {
            case QUEUED, UNRECOGNIZED -> "preparing";
            case COPYING -> "copying " + transferred + DecimalSize.print(move.getTotalBytes());
            case STOPPING_TASKS -> "stopping the tasks";
            case COPYING_CHANGES -> "copying the changes";
            case REMOVING_SOURCE -> "starting the tasks";
            case COMPLETED -> "moved";
            case FAILED -> "failed";
        };
        return "volume " + name + ": " + phase;
    }
}
