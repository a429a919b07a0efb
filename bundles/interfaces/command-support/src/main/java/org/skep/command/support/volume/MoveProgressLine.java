package org.skep.command.support.volume;

import org.skep.command.support.progress.ProgressLine;
import org.skep.control.status.MoveText;
import org.skep.protocol.volume.VolumeMove;

/** Describes the progress of a move, for {@code node drain} and {@code volume move}. */
public final class MoveProgressLine {

    private MoveProgressLine() {}

    public static ProgressLine of(String name, VolumeMove move) {
        MoveText text = new MoveText(name, move);
        return new ProgressLine("volume " + name, text.withProgress(), text.withoutProgress());
    }
}
