package org.skep.history;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Series;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.monitor.Unit;

/** All series in memory, and their binary form for the file and for other managers. Thread-safe. */
final class SeriesStore {

    /** The buffers of a series need 4 KiB, so all buffers need at most 16 MiB. */
    static final int MAX_SERIES = 4_000;

    /** In a full store, a series without samples for this long makes room for new series. */
    private static final Duration IDLE_WHEN_FULL = Duration.ofMinutes(10);

    private static final Comparator<SeriesKey> ORDER = Comparator.comparing(SeriesKey::kind)
            .thenComparing(SeriesKey::subject)
            .thenComparing(SeriesKey::measure)
            .thenComparing(SeriesKey::unit);

    private final NavigableMap<SeriesKey, SeriesBuffer> buffers = new TreeMap<>(ORDER);
    private final InstantSource clock;

    /**
     * The values of some series.
     *
     * @param last the key after which the next page starts; empty on the last page
     */
    @SuppressWarnings("ArrayRecordComponent") // A page is passed on once, and never compared.
    record Page(byte[] data, Optional<SeriesKey> last) {}

    SeriesStore(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns how many samples had no room. */
    synchronized int record(Instant time, Map<SeriesKey, Double> samples) {
        expire();
        int refused = 0;
        for (Map.Entry<SeriesKey, Double> sample : samples.entrySet()) {
            float value = sample.getValue().floatValue();
            refused += add(sample.getKey(), Resolution.FINE, Resolution.FINE.step(time), value) ? 0 : 1;
        }
        return refused;
    }

    private boolean add(SeriesKey key, Resolution resolution, long step, float value) {
        if (!Float.isFinite(value)) {
            return true;
        }
        if (buffers.size() >= MAX_SERIES && !buffers.containsKey(key)) {
            return false;
        }
        buffers.computeIfAbsent(key, any -> new SeriesBuffer()).add(resolution, step, value);
        return true;
    }

    private void expire() {
        Instant limit = clock.instant().minus(buffers.size() < MAX_SERIES ? History.MAX_RANGE : IDLE_WHEN_FULL);
        buffers.values().removeIf(buffer -> buffer.updatedAt().isBefore(limit));
    }

    synchronized Series read(SeriesKey key, Duration range) {
        Instant now = clock.instant();
        Resolution resolution = range.compareTo(Duration.ofHours(1)) <= 0 ? Resolution.FINE : Resolution.COARSE;
        long first = resolution.firstStep(now.minus(range), now);
        SeriesBuffer buffer = buffers.get(key);
        List<Double> values = LongStream.rangeClosed(first, resolution.step(now))
                .mapToObj(step -> buffer == null ? Double.NaN : (double) buffer.get(resolution, step))
                .toList();
        return new Series(resolution.time(first), Duration.ofSeconds(resolution.seconds), values);
    }

    synchronized List<SeriesKey> keys(String kind, String subject) {
        return buffers.tailMap(new SeriesKey(kind, subject, "", Unit.COUNT)).keySet().stream()
                .takeWhile(key -> key.kind().equals(kind) && key.subject().equals(subject))
                .toList();
    }

    /** Returns the values since a time, of the series after a key, until the page has reached a size. */
    synchronized Page export(Instant since, Optional<SeriesKey> after, int bytes) throws IOException {
        Instant now = clock.instant();
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(data);
        for (SeriesKey key :
                after.map(last -> buffers.tailMap(last, false)).orElse(buffers).keySet()) {
            for (String text :
                    List.of(key.kind(), key.subject(), key.measure(), key.unit().name())) {
                out.writeUTF(text);
            }
            SeriesBuffer buffer = buffers.get(key);
            for (Resolution resolution : Resolution.values()) {
                long first = resolution.firstStep(since, now);
                out.writeLong(first);
                out.writeLong(resolution.step(now));
                for (long step = first; step <= resolution.step(now); step++) {
                    out.writeFloat(buffer.get(resolution, step));
                }
            }
            if (data.size() >= bytes) {
                return new Page(data.toByteArray(), Optional.of(key));
            }
        }
        return new Page(data.toByteArray(), Optional.empty());
    }

    /** Adds the values of a page that this store lacks. */
    synchronized void merge(byte[] data) throws IOException {
        expire();
        Instant now = clock.instant();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(data));
        while (in.available() > 0) {
            SeriesKey key = new SeriesKey(in.readUTF(), in.readUTF(), in.readUTF(), Unit.valueOf(in.readUTF()));
            for (Resolution resolution : Resolution.values()) {
                long oldest = resolution.firstStep(Instant.EPOCH, now);
                long first = in.readLong();
                long last = in.readLong();
                for (long step = first; step <= last; step++) {
                    float value = in.readFloat();
                    // A step outside the buffer would replace a step that is inside.
                    if (step >= oldest && step <= resolution.step(now)) {
                        add(key, resolution, step, value);
                    }
                }
            }
        }
    }
}
