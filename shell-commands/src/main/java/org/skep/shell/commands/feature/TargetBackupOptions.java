package org.skep.shell.commands.feature;

import org.skep.api.command.ListOptions;
import org.skep.shell.commands.completion.BackupTargetNames;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of {@code swarm backup} for backup targets. The hidden flags are the earlier forms of {@code backup status} and {@code backup ls}. */
public final class TargetBackupOptions {

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Save the state, images, plug-ins and volumes to a backup target")
    private String target = "";

    @Option(names = "--status", hidden = true)
    private boolean status;

    @Option(names = "--list", hidden = true)
    private boolean list;

    @Mixin
    private ScheduleOptions schedule = new ScheduleOptions();

    @Mixin
    private RetentionOptions retention = new RetentionOptions();

    @Mixin
    private ListOptions listOptions = new ListOptions();

    public String target() {
        return target;
    }

    public boolean status() {
        return status;
    }

    public boolean list() {
        return list;
    }

    public ScheduleOptions schedule() {
        return schedule;
    }

    public RetentionOptions retention() {
        return retention;
    }

    public ListOptions listOptions() {
        return listOptions;
    }

    public boolean isSet() {
        return !target.isEmpty() || status || list || schedule.isSet() || retention.isSet();
    }
}
