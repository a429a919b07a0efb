package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.control.server.volume.FailurePredictor;
import org.skep.control.server.volume.SwarmBackupSchedules;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.store.View;

/** Shows in the data table what the policy {@code restore} would do now. */
@Component
public final class FailoverPredictor implements FailurePredictor {
    private final InstantSource clock;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<SwarmBackupSchedules> schedules = new CopyOnWriteArrayList<>();

    public FailoverPredictor() {
        this(InstantSource.system());
    }

    public FailoverPredictor(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public DataRow predict(View view, Volume volume, DataRow row) {
        DataRow.Builder changed = row.toBuilder();
        Optional<FailoverRules.Group> group = FailoverRules.group(view, volume);
        Optional<Duration> delay = group.flatMap(FailoverRules.Group::delay);
        if (row.getFailure() != DataRow.Result.WAITS || delay.isEmpty() && !FailoverRules.hasPolicy(volume)) {
            return row;
        }
        // Without a problem in updates, the remedy only names the alternatives to this policy.
        String remedy = row.getUpdate() == DataRow.Result.KEEPS ? "" : row.getRemedy();
        FailoverRules rules = new FailoverRules(view, schedules);
        try {
            Instant saved = rules.predict(volume, clock.instant()).time();
            Duration loss = Duration.between(
                    saved, rules.failureTime(group.orElseThrow().source().getNodeId(), clock.instant()));
            changed.setFailure(DataRow.Result.RESTORES)
                    .setRestoreAfter(Times.duration(delay.orElseThrow()))
                    .setLoss(Times.duration(Duration.ofSeconds(Math.max(0, loss.toSeconds()))));
            return changed.setRemedy(join(row.getUpdate() == DataRow.Result.WAITS ? lastFailure(volume) : "", remedy))
                    .build();
        } catch (SkepException e) {
            return changed.setRemedy(join(
                            "the policy restore cannot apply now: " + e.line(),
                            new RecoveryAdvice(volume)
                                    .automaticRestore()
                                    .map(advice -> remedy.replace(advice + "; ", ""))
                                    .orElse(remedy)))
                    .build();
        }
    }

    private static String lastFailure(Volume volume) {
        return volume.getBackup().getRunsList().stream()
                .filter(run -> run.hasFailover() && run.hasFinishedAt())
                .findFirst()
                .filter(VolumeBackupRun::hasProblem)
                .map(run -> "the last restore failed: " + run.getProblem().getMessage())
                .orElse("");
    }

    private static String join(String first, String second) {
        return first.isEmpty() || second.isEmpty() ? first + second : first + "; " + second;
    }
}
