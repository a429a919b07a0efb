package org.skep.shell.budget;

import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.LongSupplier;
import org.osgi.service.component.annotations.Component;
import org.skep.api.SkepException;
import org.skep.protocol.value.ByteSize;

/**
 * Limits the memory of the large responses that this node is building or sending. If a response does not fit, the
 * budget takes the memory from slow clients by interrupting their threads. Thread-safe.
 */
@Component(service = ResponseBudget.class)
public final class ResponseBudget {

    /** Responses up to this size are not counted. The connection limits bound their total. */
    private static final int SMALL_RESPONSE_BYTES = 64 << 10;

    /** How long a client may keep its memory when another response needs it. */
    private static final Duration SLOW_CLIENT_TIMEOUT = Duration.ofSeconds(30);

    private final long maxBytes;
    private final LongSupplier nanoTime;

    /** Oldest first. Guarded by this. */
    private final List<Reservation> reservations = new ArrayList<>();

    private record Reservation(Object response, long bytes, Thread thread, long startNanos) {}

    /** Allows half of the quarter of the heap that the state leaves free, because building a response copies it. */
    public ResponseBudget() {
        this(Runtime.getRuntime().maxMemory() / 8, System::nanoTime);
    }

    public ResponseBudget(long maxBytes, LongSupplier nanoTime) {
        this.maxBytes = maxBytes;
        this.nanoTime = nanoTime;
    }

    /** Code that builds or sends a response. Blocking code must end when its thread is interrupted. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /**
     * Reserves memory while the work runs.
     *
     * @param response compared by identity: a response that several clients share counts once
     * @throws SkepException if the response does not fit, or if another response has taken its memory
     */
    public <T, E extends Exception> T reserve(Object response, long bytes, Work<T, E> work) throws E {
        if (bytes <= SMALL_RESPONSE_BYTES) {
            return work.run();
        }
        checkSize(bytes);
        Reservation reservation = acquire(response, bytes);
        T result;
        boolean cancelled;
        try {
            result = work.run();
        } finally {
            cancelled = release(reservation);
        }
        if (cancelled) {
            throw SkepException.resource(
                    "CLIENT_TOO_SLOW",
                    "the output is incomplete: it took more than " + SLOW_CLIENT_TIMEOUT.toSeconds()
                            + " seconds, and another client needed the memory",
                    "redirect the output to a file, or select fewer objects with a filter",
                    null);
        }
        return result;
    }

    /** @throws SkepException if a response of this size exceeds the whole budget */
    public void checkSize(long bytes) {
        if (bytes > maxBytes) {
            throw SkepException.resource(
                    "RESPONSE_TOO_LARGE",
                    "the list is too large: it needs about " + ByteSize.print(bytes) + " of memory, and the limit is "
                            + ByteSize.print(maxBytes),
                    "select fewer objects with a filter, such as service or node, or restart skepd with a larger heap"
                            + " in SKEPD_OPTS=-Xmx",
                    null);
        }
    }

    private synchronized Reservation acquire(Object response, long bytes) {
        Reservation reservation = new Reservation(response, bytes, Thread.currentThread(), nanoTime.getAsLong());
        reservations.add(reservation);
        while (usedBytes() > maxBytes) {
            if (reservation.startNanos() - reservations.get(0).startNanos() < SLOW_CLIENT_TIMEOUT.toNanos()) {
                reservations.remove(reservations.size() - 1);
                throw SkepException.resource(
                        "TOO_MANY_RESPONSES",
                        "cannot send a response of about " + ByteSize.print(bytes) + ": other clients are using "
                                + ByteSize.print(usedBytes()) + ", and the limit is " + ByteSize.print(maxBytes),
                        "try again in " + SLOW_CLIENT_TIMEOUT.toSeconds()
                                + " seconds, or select fewer objects with a filter",
                        null);
            }
            reservations.remove(0).thread().interrupt();
        }
        return reservation;
    }

    /** Returns whether the reservation was cancelled. In that case, clears the interrupt that cancelled it. */
    private synchronized boolean release(Reservation reservation) {
        boolean cancelled = !reservations.removeIf(other -> other == reservation);
        if (cancelled) {
            Thread.interrupted();
        }
        return cancelled;
    }

    private long usedBytes() {
        IdentityHashMap<Object, Long> bytesByResponse = new IdentityHashMap<>();
        reservations.forEach(reservation -> bytesByResponse.put(reservation.response(), reservation.bytes()));
        return bytesByResponse.values().stream().mapToLong(Long::longValue).sum();
    }
}
