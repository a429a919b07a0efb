package org.skep.volumes.command;

import org.skep.api.command.Recorded;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.feature.RetentionOptions;
import org.skep.command.support.value.DurationConverter;
import org.skep.command.support.volume.VolumeBackupSettings;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin for the flags that set how a volume is backed up. */
public final class BackupPolicyOptions {

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Backup target (default: the volume's target)")
    private String target;

    @Recorded
    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description =
                    "What happens to the volume's tasks: 'pause' briefly, 'stop' during the backup, or stay 'live' (default pause)")
    private String mode;

    @Option(
            names = "--before",
            paramLabel = "COMMAND",
            description = "Shell command to run in the volume's task before the backup, such as a dump")
    private String before;

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time limit of a backup (default 1h in mode stop, otherwise 24h)")
    private com.google.protobuf.Duration timeout;

    @Recorded
    @Option(
            names = "--max-pause",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time limit of the pause (default 10s)")
    private com.google.protobuf.Duration maxPause;

    @Mixin
    private RetentionOptions retention = new RetentionOptions();

    VolumeBackupSettings settings() {
        return new VolumeBackupSettings(
                target, mode, before, timeout, maxPause, /* verify= */ null, /* exclude= */ null, retention);
    }
}
