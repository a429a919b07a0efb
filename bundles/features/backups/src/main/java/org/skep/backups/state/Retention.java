package org.skep.backups.state;

import java.util.stream.Collectors;
import org.skep.protocol.volume.SnapshotRetention;

/** The stored form of {@link SnapshotRetention}. */
public record Retention(int last, int hourly, int daily, int weekly, int monthly, int yearly) {

    public static final Retention KEEP_ALL = of(SnapshotRetention.getDefaultInstance());

    public static Retention of(SnapshotRetention keep) {
        return new Retention(
                keep.getLast(),
                keep.getHourly(),
                keep.getDaily(),
                keep.getWeekly(),
                keep.getMonthly(),
                keep.getYearly());
    }

    public SnapshotRetention rules() {
        return SnapshotRetention.newBuilder()
                .setLast(last)
                .setHourly(hourly)
                .setDaily(daily)
                .setWeekly(weekly)
                .setMonthly(monthly)
                .setYearly(yearly)
                .build();
    }

    /** Returns the rules as flags. */
    @Override
    public String toString() {
        return equals(KEEP_ALL)
                ? "all backups"
                : rules().getAllFields().entrySet().stream()
                        .map(rule -> "--keep-" + rule.getKey().getName() + " " + rule.getValue())
                        .collect(Collectors.joining(" "));
    }
}
