package org.skep.command.support.feature;

import org.skep.api.command.DetachOption;
import org.skep.api.command.Recorded;
import org.skep.api.command.TimeoutOption;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of {@code swarm restore} for backup targets. */
public final class TargetRestoreOptions {

    @Mixin
    private TargetAccessOptions access = new TargetAccessOptions();

    @Recorded
    @Option(names = "--backup", paramLabel = "ID", description = "Backup to restore (default: the newest)")
    private String backup = "";

    @Recorded
    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Spread the volumes once N nodes have joined (default 1)")
    private int nodes = 1;

    @Option(
            names = "--rehearse",
            description =
                    "Restore a copy that makes no backups, runs no schedules, sends no alerts and orders no certificates")
    private boolean rehearse;

    @Option(names = "--no-check", description = "Create the swarm without reading the volumes' snapshots first")
    private boolean noCheck;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    public TargetAccessOptions access() {
        return access;
    }

    public String repository() {
        return access.repository();
    }

    public String backup() {
        return backup;
    }

    public int nodes() {
        return nodes;
    }

    public boolean rehearse() {
        return rehearse;
    }

    public boolean noCheck() {
        return noCheck;
    }

    public boolean detach() {
        return detach.isSet();
    }

    public TimeoutOption timeout() {
        return timeout;
    }

    public boolean isSet() {
        return access.isSet()
                || !backup.isEmpty()
                || nodes != 1
                || rehearse
                || noCheck
                || detach.isSet()
                || timeout.isSet();
    }
}
