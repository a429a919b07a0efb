package org.skep.shell.commands.listing;

import java.time.Instant;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.value.HumanDurations;
import org.skep.rules.volume.VolumeBackupSummary;

/** Describes the last backup of a volume, for a table. */
public final class LastBackupText {

    private LastBackupText() {}

    /** Returns the age of the last successful backup, and whether a later backup has failed. */
    public static String of(Volume volume, Instant now) {
        VolumeBackupSummary summary = new VolumeBackupSummary(volume);
        return summary.lastSuccess()
                .map(time -> HumanDurations.ago(Times.timestamp(time), now))
                .map(age -> summary.lastFailed() ? "Failed; last good " + age : age)
                .orElse(summary.lastFailed() ? "Failed" : "");
    }
}
