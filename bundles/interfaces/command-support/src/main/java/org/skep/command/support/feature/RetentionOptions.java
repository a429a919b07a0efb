package org.skep.command.support.feature;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.command.Recorded;
import org.skep.protocol.volume.VolumeBackupPolicy;
import picocli.CommandLine.Option;

/** Mixin for the {@code --keep-*} flags of backups. */
public final class RetentionOptions {

    @Recorded
    @Option(names = "--keep-last", paramLabel = "N", description = "Keep the newest N snapshots")
    private Integer keepLast;

    @Recorded
    @Option(names = "--keep-hourly", paramLabel = "N", description = "Keep one snapshot for each of N hours")
    private Integer keepHourly;

    @Recorded
    @Option(names = "--keep-daily", paramLabel = "N", description = "Keep one snapshot for each of N days")
    private Integer keepDaily;

    @Recorded
    @Option(names = "--keep-weekly", paramLabel = "N", description = "Keep one snapshot for each of N weeks")
    private Integer keepWeekly;

    @Recorded
    @Option(names = "--keep-monthly", paramLabel = "N", description = "Keep one snapshot for each of N months")
    private Integer keepMonthly;

    @Recorded
    @Option(names = "--keep-yearly", paramLabel = "N", description = "Keep one snapshot for each of N years")
    private Integer keepYearly;

    public boolean isSet() {
        return Stream.of(keepLast, keepHourly, keepDaily, keepWeekly, keepMonthly, keepYearly)
                .anyMatch(Objects::nonNull);
    }

    /** Changes only the rules whose flags are given. */
    public void applyTo(VolumeBackupPolicy.Builder policy) {
        Optional.ofNullable(keepLast).ifPresent(count -> policy.getKeepBuilder().setLast(count));
        Optional.ofNullable(keepHourly)
                .ifPresent(count -> policy.getKeepBuilder().setHourly(count));
        Optional.ofNullable(keepDaily)
                .ifPresent(count -> policy.getKeepBuilder().setDaily(count));
        Optional.ofNullable(keepWeekly)
                .ifPresent(count -> policy.getKeepBuilder().setWeekly(count));
        Optional.ofNullable(keepMonthly)
                .ifPresent(count -> policy.getKeepBuilder().setMonthly(count));
        Optional.ofNullable(keepYearly)
                .ifPresent(count -> policy.getKeepBuilder().setYearly(count));
    }
}
