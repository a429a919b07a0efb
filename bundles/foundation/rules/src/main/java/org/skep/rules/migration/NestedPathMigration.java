package org.skep.rules.migration;

import java.util.List;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.former.FormerHostPath;
import org.skep.protocol.volume.HostPathUse;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.NestedPaths;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;

/** Keeps the host paths that version 0.7.0 has exempted from joining the record of a parent or a subdirectory. */
record NestedPathMigration(Transaction tx) {
    void run() {
        for (Volume record : List.copyOf(tx.volumes().all())) {
            if (record.hasHostPath() && VolumeLocations.records(record).isEmpty() && isExempt(record)) {
                Volume.Builder changed = record.toBuilder();
                new VolumeUse(tx)
                        .users(record)
                        .filter(user -> !new Sources(tx).isGlobal(user.task()))
                        .forEach(user -> exempt(changed, user));
                if (!changed.build().equals(record)) {
                    tx.update(changed.build());
                }
            }
        }
    }

    private boolean isExempt(Volume record) {
        List<String> unrelated = SourceMigration.parse(FormerHostPath.parser(), record.getHostPath())
                .getUnrelatedParentsList();
        List<Volume> written = new NestedPaths(tx).writtenRecords(record);
        return !written.isEmpty()
                && written.stream()
                        .allMatch(other -> unrelated.contains(Names.of(other))
                                        && new VolumeUse(tx)
                                                .users(other)
                                                .allMatch(user -> user.mount().getReadonly())
                                || isGivenUp(record, other));
    }

    /** {@code --start-empty} marked the other record's nodes as outdated in the path's record. */
    private static boolean isGivenUp(Volume record, Volume other) {
        return NestedPaths.singleLocations(other).stream()
                .allMatch(location -> !location.getUnconfirmed()
                        && VolumeLocations.find(record, location.getNodeId())
                                .filter(own -> own.getState() == VolumeLocation.State.OUTDATED)
                                .isPresent());
    }

    private static void exempt(Volume.Builder record, VolumeUse.User user) {
        String serviceId = user.task().getServiceId();
        String name = Sources.serviceName(user.task());
        HostPathUse use = record.getHostPath().getUsesMap().get(serviceId);
        if (use != null && user.mount().getReadonly()) {
            record.getHostPathBuilder()
                    .putUses(
                            serviceId,
                            use.toBuilder().clearFollowsNestedWriters().build());
        } else if (use != null && !record.getStartsEmptyList().contains(name)) {
            record.addStartsEmpty(name);
        }
    }
}
