package org.skep.command.support.volume;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.command.support.feature.RetentionOptions;
import org.skep.control.Control;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;

/** Changes to the backup settings of a volume. A setting that is null stays as it is. */
public record VolumeBackupSettings(
        String target,
        String mode,
        String before,
        com.google.protobuf.Duration timeout,
        com.google.protobuf.Duration maxPause,
        String verify,
        Boolean exclude,
        RetentionOptions retention) {

    public boolean isSet() {
        return Stream.<Object>of(target, mode, before, timeout, maxPause, verify, exclude)
                        .anyMatch(Objects::nonNull)
                || retention.isSet();
    }

    /** Stores the settings, and starts no backup. */
    public void save(Control control, Volume volume, Optional<String> schedule, Optional<String> timezone) {
        VolumeBackupPolicy.Builder stored = volume.getSpec().getBackup().toBuilder();
        schedule.ifPresent(stored::setSchedule);
        timezone.ifPresent(stored::setTimezone);
        VolumeBackupPolicy policy = applyTo(stored);
        control.leader()
                .call(leader -> leader.setVolumeBackupPolicy(VolumeBackupRequest.newBuilder()
                        .setReference(volume.getId())
                        .addAllNamed(named())
                        .setPolicy(policy)
                        .setPartialRetention(!applyTo(VolumeBackupPolicy.newBuilder())
                                .getKeep()
                                .equals(policy.getKeep()))
                        .build()));
    }

    /** Removes the volume's schedule, its target and its retention. */
    public static void unschedule(Control control, Volume volume, Session session) {
        VolumeBackupPolicy remaining = volume.getSpec().getBackup().toBuilder()
                .clearTarget()
                .clearSchedule()
                .clearTimezone()
                .clearKeep()
                .build();
        VolumeBackupRequest.Builder request = VolumeBackupRequest.newBuilder().setReference(volume.getId());
        if (!remaining.equals(VolumeBackupPolicy.getDefaultInstance())) {
            request.setPolicy(remaining);
        }
        control.leader().call(leader -> leader.setVolumeBackupPolicy(request.build()));
        if (request.hasPolicy()) {
            session.err()
                    .println("These settings remain for backups of the swarm: "
                            + remaining.getAllFields().keySet().stream()
                                    .map(field -> "--backup-" + field.getName().replace('_', '-'))
                                    .collect(Collectors.joining(", "))
                            + ". Change them with \"volume update\".");
        }
    }

    public List<BackupSetting> named() {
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
    public VolumeBackupPolicy applyTo(VolumeBackupPolicy.Builder policy) {
        ifSet(target, value -> policy.setTarget(value));
        ifSet(mode, value -> policy.setMode(parseMode(value)));
        ifSet(before, value -> policy.clearBefore().addAllBefore(shellCommand(value)));
        ifSet(verify, value -> policy.clearVerify().addAllVerify(shellCommand(value)));
        ifSet(exclude, value -> policy.setExclude(value));
        ifSet(timeout, value -> policy.setTimeout(value));
        ifSet(maxPause, value -> policy.setMaxPause(value));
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
            case "pause" -> VolumeBackupPolicy.Mode.PAUSE;
            case "live" -> VolumeBackupPolicy.Mode.LIVE;
            case "stop" -> VolumeBackupPolicy.Mode.STOP;
            default ->
                throw SkepException.user("INVALID_ARGUMENT", "invalid backup mode " + text, "use pause, stop or live");
        };
    }

    private static List<String> shellCommand(String text) {
        return text.isBlank() ? List.of() : List.of("sh", "-c", text);
    }
}
