package org.skep.command.support.feature;

import org.skep.api.command.DetachOption;
import org.skep.api.command.TimeoutOption;
import org.skep.command.support.completion.BackupTargetNames;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of {@code swarm backup} for backup targets. */
public final class TargetBackupOptions {

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Save the state, images, plug-ins and volumes to a backup target")
    private String target = "";

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Mixin
    private RetentionOptions retention = new RetentionOptions();

    public String target() {
        return target;
    }

    public DetachOption detach() {
        return detach;
    }

    public TimeoutOption timeout() {
        return timeout;
    }

    public RetentionOptions retention() {
        return retention;
    }

    public boolean isSet() {
        return !target.isEmpty() || detach.isSet() || timeout.isSet() || retention.isSet();
    }
}
