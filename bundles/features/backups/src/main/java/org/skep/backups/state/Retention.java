package org.skep.backups.state;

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
}
