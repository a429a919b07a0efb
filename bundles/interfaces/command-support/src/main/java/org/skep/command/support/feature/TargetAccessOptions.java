package org.skep.command.support.feature;

import java.util.List;
import picocli.CommandLine.Option;

/** The flags that open a backup target without a swarm. */
public final class TargetAccessOptions {

    @Option(
            names = "--repository",
            paramLabel = "LOCATION",
            description = "Location of a backup target, as in \"backup-target create\"")
    private String repository = "";

    @Option(
            names = "--password-file",
            paramLabel = "FILE|-",
            description = "File with the password of the target (default: prompt, or read standard input)")
    private String passwordFile = "";

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description = "File with NAME=VALUE lines for restic, such as S3 credentials")
    private String envFile = "";

    @Option(
            names = {"-o", "--opt"},
            paramLabel = "KEY=VALUE",
            description = "Extended option of restic, such as s3.region=eu-west-1")
    private List<String> resticOptions = List.of();

    public String repository() {
        return repository;
    }

    public String passwordFile() {
        return passwordFile;
    }

    public String envFile() {
        return envFile;
    }

    public List<String> resticOptions() {
        return resticOptions;
    }

    public boolean isSet() {
        return !repository.isEmpty() || !passwordFile.isEmpty() || !envFile.isEmpty() || !resticOptions.isEmpty();
    }
}
