package org.skep.scheduler.volume;

import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;
import org.skep.store.View;

/** The changes that one decision of the scheduler makes to the records of a task's sources. */
public record RecordEdits(List<Volume> before, List<Volume> after) {
    public static final RecordEdits NONE = new RecordEdits(List.of(), List.of());

    /** @param change writes to the draft */
    static RecordEdits of(Transaction draft, Task task, Runnable change) {
        List<Volume> before = records(draft, task);
        change.run();
        return new RecordEdits(before, records(draft, task));
    }

    private static List<Volume> records(View view, Task task) {
        return Stream.concat(
                        new Sources(view).of(task).stream().map(Source::volume),
                        new VolumeUse(view).volumes(task).stream())
                .map(RecordEdits::withoutMeta)
                .distinct()
                .toList();
    }

    /** Writes nothing, and returns false, if a record differs from the record on which the decision was based. */
    public boolean tryApply(Transaction tx) {
        boolean isValid = before.stream()
                .allMatch(seen -> tx.volumes()
                        .get(seen.getId())
                        .map(RecordEdits::withoutMeta)
                        .orElseGet(() -> HostPaths.newRecord(seen.getHostPath().getPath()))
                        .equals(seen));
        after.stream()
                .filter(record -> isValid && !before.contains(record))
                .forEach(record -> SourceRecords.store(tx, record));
        return isValid;
    }

    private static Volume withoutMeta(Volume volume) {
        return volume.toBuilder().clearMeta().build();
    }
}
