package org.skep.events;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Events.Event;
import org.skep.protocol.Times;
import org.skep.protocol.control.RecordedEvent;

/** Buffers recent events for subscribers. A subscriber fails if an event leaves the buffer before it was read. */
final class EventLog {

    /**
     * The size of each buffer. Task events have a separate buffer, because they are frequent enough to displace all
     * other events.
     */
    private static final int CAPACITY = 1000;

    /** The longest wait before reading the clock again, because the clock may have been adjusted. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(5);

    /** @param index the index of the Raft entry that caused the event, or 0 */
    private record Entry(long number, long index, Event event) {}

    private final Clock clock;
    private final CountDownLatch loaded = new CountDownLatch(1);
    private final List<Entry> taskEvents = new ArrayList<>();
    private final List<Entry> otherEvents = new ArrayList<>();
    /** Restored events are numbered from 0 downwards, so that only a replay includes them. */
    private long firstNumber = 1;

    private long lastNumber;
    private long lastDiscardedTaskNumber;
    private long lastDiscardedOtherNumber;
    private OptionalLong startIndex = OptionalLong.empty();
    private boolean restored;
    private boolean ended;

    EventLog(Clock clock) {
        this.clock = clock;
    }

    /** Adds an event that does not come from a change in the store. */
    void add(Event event) {
        add(event, 0);
    }

    /** @param index the index of the Raft entry that caused the event */
    synchronized void add(Event event, long index) {
        lastNumber++;
        boolean isTask = event.type().equals("task");
        List<Entry> buffer = isTask ? taskEvents : otherEvents;
        if (buffer.size() == CAPACITY) {
            long discarded = buffer.remove(0).number();
            if (isTask) {
                lastDiscardedTaskNumber = discarded;
            } else {
                lastDiscardedOtherNumber = discarded;
            }
        }
        buffer.add(new Entry(lastNumber, index, event));
        notifyAll();
    }

    /** Records that this log receives the events of all Raft entries after {@code index}. */
    synchronized void startAfter(long index) {
        startIndex = OptionalLong.of(index);
    }

    /**
     * Inserts earlier events before the recorded ones, as far as there is room. Leaves out the events of Raft entries
     * after the start index, because the store applies those entries again. Only the first successful call has an
     * effect.
     *
     * @param history oldest first
     * @return false if the start index is not known yet
     */
    synchronized boolean restore(List<RecordedEvent> history) {
        if (restored || startIndex.isEmpty()) {
            return restored;
        }
        restored = true;
        for (int i = history.size() - 1; i >= 0; i--) {
            RecordedEvent stored = history.get(i);
            List<Entry> buffer = stored.getType().equals("task") ? taskEvents : otherEvents;
            if (stored.getIndex() <= startIndex.getAsLong() && buffer.size() < CAPACITY) {
                firstNumber--;
                buffer.add(0, new Entry(firstNumber, stored.getIndex(), toEvent(stored)));
            }
        }
        return true;
    }

    /** Records that the saved events have been read, or that there are none. */
    void markLoaded() {
        loaded.countDown();
    }

    /** Waits briefly for the saved events, which a starting manager reads after its store is available. */
    void awaitLoaded() throws InterruptedException {
        if (!loaded.await(LOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            markLoaded();
        }
    }

    /** Returns the buffered events, oldest first. */
    List<RecordedEvent> history() {
        List<Entry> entries;
        synchronized (this) {
            entries = after(Long.MIN_VALUE);
        }
        // Convert outside the lock, because the store's apply thread needs the lock to add events.
        return entries.stream().map(EventLog::toRecordedEvent).toList();
    }

    /** The number of events that were ever added or restored. */
    synchronized long count() {
        return lastNumber - firstNumber + 1;
    }

    private static Event toEvent(RecordedEvent stored) {
        Instant time = Times.instant(stored.getTime());
        return new Event(
                time,
                stored.getType(),
                stored.getAction(),
                stored.getId(),
                stored.getAttributesMap(),
                stored.getStack());
    }

    private static RecordedEvent toRecordedEvent(Entry entry) {
        Event event = entry.event();
        return RecordedEvent.newBuilder()
                .setIndex(entry.index())
                .setTime(Times.timestamp(event.time()))
                .setType(event.type())
                .setAction(event.action())
                .setId(event.id())
                .putAllAttributes(event.attributes())
                .setStack(event.stack())
                .build();
    }

    /** Ends the log. Subscribers fail after they have read the remaining events. */
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /** See {@link org.skep.control.Events#follow}. */
    void follow(Optional<Instant> since, Optional<Instant> until, boolean includeTasks, Consumer<Event> sink)
            throws InterruptedException {
        long startNumber = latestNumber();
        long lastSeenNumber = since.isPresent() ? earliestNumber() - 1 : startNumber;
        boolean finished = false;
        while (!finished) {
            List<Entry> next;
            synchronized (this) {
                next = await(lastSeenNumber, until);
                // A replay starts with the oldest event that is left, so earlier events do not count as missed.
                requireNoneDiscardedAfter(Math.max(lastSeenNumber, startNumber), includeTasks);
                finished =
                        next.isEmpty() || (until.isPresent() && clock.instant().isAfter(until.get()));
            }
            for (Entry entry : next) {
                lastSeenNumber = entry.number();
                Instant time = entry.event().time();
                boolean early = since.isPresent() && time.isBefore(since.get());
                boolean late = until.isPresent() && time.isAfter(until.get());
                if (!early && !late && (includeTasks || !entry.event().type().equals("task"))) {
                    sink.accept(entry.event());
                }
            }
        }
    }

    private synchronized void requireNoneDiscardedAfter(long number, boolean includeTasks) {
        if (lastDiscardedOtherNumber > number || (includeTasks && lastDiscardedTaskNumber > number)) {
            throw SkepException.state(
                    "EVENTS_MISSED",
                    "cannot continue the event stream: the client is more than " + CAPACITY
                            + " events behind, and the manager has discarded events that were not sent",
                    "read the stream faster, or leave out task events with a filter such as type=service");
        }
    }

    private synchronized long earliestNumber() {
        return firstNumber;
    }

    private synchronized long latestNumber() {
        return lastNumber;
    }

    /** Waits for the events after {@code lastSeenNumber}. Returns an empty list once {@code until} has passed. */
    private synchronized List<Entry> await(long lastSeenNumber, Optional<Instant> until) throws InterruptedException {
        while (lastNumber <= lastSeenNumber) {
            if (ended) {
                throw SkepException.state(ErrorCodes.NOT_A_MANAGER, "this node is no longer a manager", "");
            }
            Duration remaining =
                    until.map(end -> Duration.between(clock.instant(), end)).orElse(MAX_WAIT);
            if (remaining.isNegative() || remaining.isZero()) {
                return List.of();
            }
            wait((remaining.compareTo(MAX_WAIT) < 0 ? remaining : MAX_WAIT).toMillis() + 1);
        }
        return after(lastSeenNumber);
    }

    /** Merges both buffers in order. */
    private List<Entry> after(long lastSeenNumber) {
        List<Entry> next = new ArrayList<>();
        taskEvents.stream().filter(entry -> entry.number() > lastSeenNumber).forEach(next::add);
        otherEvents.stream().filter(entry -> entry.number() > lastSeenNumber).forEach(next::add);
        next.sort((one, other) -> Long.compare(one.number(), other.number()));
        return next;
    }
}
