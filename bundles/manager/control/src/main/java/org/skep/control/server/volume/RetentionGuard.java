package org.skep.control.server.volume;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.protocol.Cluster;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.AppliedRetention;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.rules.volume.DeletionRules;
import org.skep.store.View;

/** Decides which snapshots a retention must not delete, because no admin has applied that retention to them. */
public record RetentionGuard(Volume volume) {

    /** Returns the periods that restores of the swarm have skipped. These holds apply to all repositories. */
    public static List<SnapshotHold> restoreHolds(View view) {
        return view.cluster().map(Cluster::getSnapshotHoldsList).orElse(List.of());
    }

    public List<SnapshotHold> holds(View view, VolumeBackupRun run) {
        List<SnapshotHold> holds = new ArrayList<>(restoreHolds(view));
        AppliedRetention applied = applied(run.getBackup().getTarget());
        if (applied.hasHeldUntil() && !run.getRetentionConfirmed()) {
            holds.add(SnapshotHold.newBuilder().setEnd(applied.getHeldUntil()).build());
        }
        return holds;
    }

    /** Records the rules under which a backup saves its snapshot. Shorter rules hold all earlier snapshots. */
    public Volume beforeBackup(VolumeBackupPolicy run, Instant now) {
        VolumeBackupPolicy stored = volume.getSpec().getBackup();
        boolean storedRulesApply = stored.getTarget().equals(run.getTarget())
                && (!stored.getSchedule().isEmpty() || !DeletionRules.keepsAll(stored));
        VolumeBackupPolicy rules = storedRulesApply ? stored : run;
        AppliedRetention.Builder applied = applied(run.getTarget()).toBuilder();
        if (DeletionRules.shortens(applied.getRules(), rules)) {
            applied.setHeldUntil(Times.timestamp(now));
        }
        return with(applied.setRules(rulesOf(rules)).build());
    }

    /** Whether the stored rules hold snapshots, or will do so from the next backup. */
    boolean isUnconfirmed() {
        VolumeBackupPolicy stored = volume.getSpec().getBackup();
        AppliedRetention applied = applied(stored.getTarget());
        return applied.hasHeldUntil() || DeletionRules.shortens(applied.getRules(), stored);
    }

    /** Applies the rules to the existing snapshots, and ends their hold. */
    Volume confirm(VolumeBackupPolicy policy) {
        return with(AppliedRetention.newBuilder().setRules(rulesOf(policy)).build());
    }

    /** Accepts another schedule without a new hold, unless the counts are shorter too. */
    Volume confirmSchedule(VolumeBackupPolicy policy) {
        AppliedRetention.Builder applied = applied(policy.getTarget()).toBuilder();
        applied.getRulesBuilder().setSchedule(policy.getSchedule());
        return with(applied.build());
    }

    /** Records the stored rules before they change, unless the volume already has a record. */
    Volume beforeChange() {
        return with(applied(volume.getSpec().getBackup().getTarget()));
    }

    private List<AppliedRetention> records() {
        return volume.getBackup().getRetentionsCount() > 0
                ? volume.getBackup().getRetentionsList()
                : List.of(AppliedRetention.newBuilder()
                        .setRules(rulesOf(volume.getSpec().getBackup()))
                        .build());
    }

    private AppliedRetention applied(String target) {
        return records().stream()
                .filter(applied -> applied.getRules().getTarget().equals(target))
                .findFirst()
                .orElse(AppliedRetention.newBuilder()
                        .setRules(VolumeBackupPolicy.newBuilder().setTarget(target))
                        .build());
    }

    private Volume with(AppliedRetention changed) {
        Map<String, AppliedRetention> byTarget = new TreeMap<>();
        Stream.concat(records().stream(), Stream.of(changed))
                .forEach(applied -> byTarget.put(applied.getRules().getTarget(), applied));
        return volume.toBuilder()
                .setBackup(volume.getBackup().toBuilder().clearRetentions().addAllRetentions(byTarget.values()))
                .build();
    }

    private static VolumeBackupPolicy rulesOf(VolumeBackupPolicy policy) {
        return VolumeBackupPolicy.newBuilder()
                .setTarget(policy.getTarget())
                .setSchedule(policy.getSchedule())
                .setKeep(policy.getKeep())
                .build();
    }
}
