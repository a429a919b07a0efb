package org.skep.volumes.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.shell.commands.completion.BackupTargetNames;
import org.skep.shell.commands.feature.RetentionOptions;
import org.skep.shell.commands.value.DurationConverter;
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

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "'live', or 'stop' to stop the volume's tasks during the backup (default live)")
    private String mode;

    @Option(
            names = "--before",
            paramLabel = "COMMAND",
            description = "Shell command to run in the volume's task before the backup, such as a dump")
    private String before;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time limit of a backup (default 1h in mode stop, otherwise 24h)")
    private com.google.protobuf.Duration timeout;

    @Option(
            names = "--verify",
            paramLabel = "COMMAND",
            description = "Shell command that must succeed on a restored copy in a restore test")
    private String verify;

    @Option(names = "--exclude", description = "Leave the volume out of backups of the whole swarm")
    private Boolean exclude;

    @Mixin
    private RetentionOptions retention = new RetentionOptions();

    boolean isSet() {
        return Stream.<Object>of(target, mode, before, timeout, verify, exclude).anyMatch(value -> value != null)
                || retention.isSet();
    }

    /** Returns whether a flag is given that has no effect on a single backup. */
    boolean requiresSaving() {
        return verify != null || exclude != null;
    }

    List<BackupSetting> named() {
        List<BackupSetting> named = new ArrayList<>();
        ifSet(before, value -> named.add(BackupSetting.BACKUP_SETTING_BEFORE));
        ifSet(verify, value -> named.add(BackupSetting.BACKUP_SETTING_VERIFY));
        ifSet(mode, value -> named.add(BackupSetting.BACKUP_SETTING_MODE));
        if (retention.isSet()) {
            named.add(BackupSetting.BACKUP_SETTING_KEEP);
        }
        return named;
    }

    /** Changes only the settings whose flags are given. */
    VolumeBackupPolicy applyTo(VolumeBackupPolicy.Builder policy) {
        ifSet(target, value -> policy.setTarget(value));
        ifSet(mode, value -> policy.setMode(parseMode(value)));
        ifSet(before, value -> policy.clearBefore().addAllBefore(shellCommand(value)));
        ifSet(verify, value -> policy.clearVerify().addAllVerify(shellCommand(value)));
        ifSet(exclude, value -> policy.setExclude(value));
        ifSet(timeout, value -> policy.setTimeout(value));
        retention.applyTo(policy);
        return policy.build();
    }

    private static <T> void ifSet(T value, Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }

    private static VolumeBackupPolicy.Mode parseMode(String text) {
        return switch (text) {
            case "live" -> VolumeBackupPolicy.Mode.LIVE;
            case "stop" -> VolumeBackupPolicy.Mode.STOP;
            default -> throw SkepException.user("INVALID_ARGUMENT", "invalid --mode " + text, "use live or stop");
        };
    }

    private static List<String> shellCommand(String text) {
        return text.isBlank() ? List.of() : List.of("sh", "-c", text);
    }
}
