package org.skep.protocol;

import java.time.Instant;
import java.util.Comparator;

/**
 * The place of an event in the Raft log. Each leader has its own clock, so times cannot order events.
 *
 * @param index 0 for an event below feature level 6, which has only a time
 */
public record LogPosition(long index, Instant time) {

    /** Objects of one transaction are equal. */
    public static final Comparator<Meta> BY_CREATION = Comparator.comparingLong(Meta::getCreatedIndex)
            .thenComparingLong(meta -> meta.getCreatedAt().getSeconds())
            .thenComparingInt(meta -> meta.getCreatedAt().getNanos());

    public static final Comparator<Task> OLDEST_TASK_FIRST = Comparator.comparing(Task::getMeta, BY_CREATION);

    public static LogPosition created(Meta meta) {
        return new LogPosition(meta.getCreatedIndex(), Times.instant(meta.getCreatedAt()));
    }

    public static LogPosition updated(Meta meta) {
        return new LogPosition(meta.getVersion().getIndex(), Times.instant(meta.getUpdatedAt()));
    }

    public static LogPosition started(UpdateStatus update) {
        return new LogPosition(update.getStartedIndex(), Times.instant(update.getStartedAt()));
    }

    public static LogPosition applied(TaskStatus status) {
        return new LogPosition(
                status.getAppliedIndex(),
                Times.instant(status.hasAppliedAt() ? status.getAppliedAt() : status.getTimestamp()));
    }

    public boolean isBefore(LogPosition other) {
        return index == 0 || other.index == 0 ? time.isBefore(other.time) : index < other.index;
    }

    /** Returns the status of an update or a rollback that starts at this position. */
    public UpdateStatus.Builder start(UpdateStatus.UpdateState state) {
        return UpdateStatus.newBuilder().setState(state).setStartedIndex(index).setStartedAt(Times.timestamp(time));
    }
}
