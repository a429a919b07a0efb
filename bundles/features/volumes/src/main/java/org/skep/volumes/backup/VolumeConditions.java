package org.skep.volumes.backup;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.SwarmBackupSchedules;
import org.skep.protocol.Names;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.Failover;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.rules.volume.OldCopies;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Reports snapshots that are not consistent, and what the policy {@code restore} has done or cannot do. */
@Component
public final class VolumeConditions implements ConditionSource {
    /** A new volume has no snapshot yet, and the other nodes may be rebooting. */
    private static final Duration UNAVAILABLE_DELAY = Duration.ofMinutes(15);
    /** How long a restore is reported if its old copy is gone. */
    private static final Duration MIN_REPORT_TIME = Duration.ofHours(1);

    private static final TableIndex<Volume> AFFECTED = TableIndex.matching(
            volume -> hasFallenBack(volume) || volume.getBackup().hasFailover() || FailoverRules.hasPolicy(volume));

    private final Supplier<View> state;
    private final InstantSource clock;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<SwarmBackupSchedules> schedules = new CopyOnWriteArrayList<>();

    @Activate
    public VolumeConditions(@Reference ManagerStore store) {
        this(store::localView, InstantSource.system());
    }

    public VolumeConditions(Supplier<View> state, InstantSource clock) {
        this.state = state;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "volumes";
    }

    @Override
    public List<Condition> conditions() {
        View view = state.get();
        return view.volumes().by(AFFECTED).stream()
                .flatMap(volume -> Stream.of(notConsistent(volume), restored(view, volume), unavailable(view, volume)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static boolean hasFallenBack(Volume volume) {
        VolumeBackupRun last = volume.getBackup().getLastBackup();
        return last.getConsistency() == Consistency.NOT_CONSISTENT
                && Stream.of(last.getBackup(), volume.getSpec().getBackup())
                        .allMatch(policy -> policy.getMode() == VolumeBackupPolicy.Mode.PAUSE);
    }

    private static Optional<Condition> notConsistent(Volume volume) {
        String name = Names.of(volume);
        return Optional.of(volume)
                .filter(VolumeConditions::hasFallenBack)
                .map(any -> warning(
                        "backup-not-consistent",
                        volume,
                        "The last snapshot of volume " + name + " is not consistent; \"volume inspect " + name
                                + "\" shows the cause. Free disk space, raise --backup-max-pause, or set --backup-mode to stop or live",
                        Duration.ZERO));
    }

    private Optional<Condition> restored(View view, Volume volume) {
        Failover failover = volume.getBackup().getFailover();
        boolean hasOldCopy = VolumeLocations.fenced(volume).stream()
                .anyMatch(copy -> VolumeLocations.nodeName(copy).equals(failover.getHostname())
                        && view.nodes().get(copy.getNodeId()).isPresent());
        if (!failover.hasRestoredAt()
                || !hasOldCopy
                        && clock.instant()
                                .isAfter(Times.instant(failover.getRestoredAt()).plus(MIN_REPORT_TIME))) {
            return Optional.empty();
        }
        String oldCopy =
                ", and has the old copy. To return to that copy, scale the services to 0, and run \"volume update "
                        + Names.of(volume) + " --use-node " + failover.getHostname() + "\". Otherwise, "
                        + OldCopies.COMMANDS;
        return Optional.of(warning(
                "volume-restored",
                volume,
                "Volume " + Names.of(volume) + " was restored from a backup, and lacks the writes on node "
                        + failover.getHostname() + " after "
                        + time(failover.getPoint().getTime()) + ". That node was marked as down at "
                        + time(failover.getFailedAt())
                        + (hasOldCopy ? oldCopy : ""),
                Duration.ZERO));
    }

    /** The reason can quote a specification, which must stay out of alerts. */
    private Optional<Condition> unavailable(View view, Volume volume) {
        if (!FailoverRules.hasPolicy(volume) || VolumeLocations.current(volume).isEmpty()) {
            return Optional.empty();
        }
        try {
            new FailoverRules(view, schedules).predict(volume, clock.instant());
            return Optional.empty();
        } catch (SkepException e) {
            return Optional.of(warning(
                    "volume-restore-unavailable",
                    volume,
                    "The policy restore cannot apply to volume " + Names.of(volume) + "; see \"volume data\"",
                    UNAVAILABLE_DELAY));
        }
    }

    private static Instant time(Timestamp time) {
        return Times.instant(time).truncatedTo(ChronoUnit.SECONDS);
    }

    private static Condition warning(String type, Volume volume, String summary, Duration delay) {
        Optional<String> stack =
                Optional.of(Stacks.nameOf(volume.getSpec().getAnnotations())).filter(name -> !name.isEmpty());
        return new Condition(type, Names.of(volume), stack, Severity.WARNING, summary, delay);
    }
}
