package org.skep.shell.commands.feature;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags of {@code swarm restore} for backup targets. */
public final class TargetRestoreOptions {

    @Option(
            names = "--repository",
            paramLabel = "LOCATION",
            description = "Restore the state, images, plug-ins and volumes from the location of a backup target")
    private String repository = "";

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description = "File with NAME=VALUE lines for restic, such as S3 credentials")
    private String envFile = "";

    @Option(
            names = {"-o", "--opt"},
            paramLabel = "KEY=VALUE",
            description = "Extended option of restic, such as s3.region=eu-west-1")
    private List<String> resticOptions = new ArrayList<>();

    @Option(names = "--list", description = "List the backups in the repository")
    private boolean list;

    @Option(names = "--backup", paramLabel = "ID", description = "Backup to restore (default: the newest)")
    private String backup = "";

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

    @Option(
            names = {"-d", "--detach"},
            description = "Do not wait for the volumes and services")
    private boolean detach;

    public String repository() {
        return repository;
    }

    public String envFile() {
        return envFile;
    }

    public List<String> resticOptions() {
        return resticOptions;
    }

    public boolean list() {
        return list;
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
        return detach;
    }

    public boolean isSet() {
        return !repository.isEmpty()
                || !envFile.isEmpty()
                || !resticOptions.isEmpty()
                || list
                || !backup.isEmpty()
                || nodes != 1
                || rehearse
                || noCheck
                || detach;
    }
}
