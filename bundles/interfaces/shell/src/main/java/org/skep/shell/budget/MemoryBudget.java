package org.skep.shell.budget;

import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.util.RequestMemory;
import org.skep.protocol.ManagerCapacity;
import org.skep.protocol.StateMemory;
import org.skep.protocol.value.ByteSize;

/**
 * Limits the memory of the inputs and responses of all requests on this node. If a request does not fit, the budget takes
 * the memory from slow clients by interrupting their threads. Thread-safe.
 */
@Component(service = MemoryBudget.class)
public final class MemoryBudget {

    /** Requests up to this size are not counted. The connection limits bound their total. */
    private static final int SMALL_BYTES = 64 << 10;

    /** How long a client that receives output may keep its memory when another request needs it. */
    private static final Duration SLOW_CLIENT_TIMEOUT = Duration.ofSeconds(30);

    private final LongSupplier maxBytes;
    private final LongSupplier nanoTime;

    /** The reservations that are not small, oldest first. Guarded by this. */
    private final List<Reservation> reservations = new ArrayList<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile StateMemory state;

    /** Allows half of the heap that the daemon and the state leave free, because the estimates omit short-lived copies. */
    public MemoryBudget() {
        long heap = Runtime.getRuntime().maxMemory();
        this.maxBytes = () -> {
            StateMemory current = state;
            return heap / 8 + Math.max(0, ManagerCapacity.of(heap) - (current == null ? 0 : current.usedBytes())) / 2;
        };
        this.nanoTime = System::nanoTime;
    }

    public MemoryBudget(long maxBytes, LongSupplier nanoTime) {
        this.maxBytes = () -> maxBytes;
        this.nanoTime = nanoTime;
    }

    /** Code that builds or sends a response. Blocking code must end when its thread is interrupted. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /** Makes the budget the current thread's {@link RequestMemory}, until the reservation is closed. */
    public Reservation open() {
        return new Reservation(new Object());
    }

    /**
     * Reserves memory while the work builds or sends a response.
     *
     * @param response compared by identity: a response that several clients share counts once
     * @throws SkepException if the response does not fit, or if another request has taken its memory
     */
    public <T, E extends Exception> T reserve(Object response, long bytes, Work<T, E> work) throws E {
        try (Reservation reservation = new Reservation(response)) {
            reservation.startOutput();
            reservation.change(bytes);
            return work.run();
        }
    }

    /** @throws SkepException if a request of this size exceeds the whole budget */
    public void checkSize(long bytes) {
        long limit = maxBytes.getAsLong();
        if (bytes > limit) {
            throw SkepException.resource(
                    RequestMemory.EXCEEDED,
                    "the input or the output is too large for this node: it needs more than " + describe(limit),
                    "use a smaller input, select fewer objects with a filter, or restart skepd with a larger heap in"
                            + " SKEPD_OPTS=-Xmx",
                    null);
        }
    }

    private static String describe(long limit) {
        return "the " + ByteSize.print(limit) + " that the heap of "
                + ByteSize.print(Runtime.getRuntime().maxMemory()) + " has for requests";
    }

    /** @param bytes the new size of the reservation */
    private synchronized void resize(Reservation reservation, long bytes) {
        if (reservation.closed || reservation.cancelled) {
            return;
        }
        if (bytes > reservation.countedBytes) {
            // Nested reservations of one request cannot wait for each other.
            checkSize(bytes + usedBytes(other -> other != reservation && other.thread.equals(reservation.thread)));
            makeRoom(reservation, bytes);
        }
        reservation.countedBytes = bytes;
        if (!reservations.contains(reservation)) {
            reservations.add(reservation);
        }
    }

    private void makeRoom(Reservation reservation, long bytes) {
        long limit = maxBytes.getAsLong();
        long now = nanoTime.getAsLong();
        while (bytes + usedBytes(other -> other.response != reservation.response) > limit) {
            Reservation slow = reservations.stream()
                    .filter(other -> !other.thread.equals(reservation.thread) && other.isSlow(now))
                    .findFirst()
                    .orElseThrow(() -> SkepException.resource(
                            RequestMemory.EXCEEDED,
                            "there is no memory for the input or the output: other clients are using "
                                    + ByteSize.print(usedBytes(other -> other != reservation)) + " of "
                                    + describe(limit),
                            "try again in " + SLOW_CLIENT_TIMEOUT.toSeconds()
                                    + " seconds, or select fewer objects with a filter",
                            null));
            reservations.remove(slow);
            slow.cancelled = true;
            slow.thread.interrupt();
        }
    }

    private long usedBytes(Predicate<Reservation> included) {
        IdentityHashMap<Object, Long> bytesByResponse = new IdentityHashMap<>();
        reservations.stream().filter(included).forEach(each -> bytesByResponse.put(each.response, each.countedBytes));
        return bytesByResponse.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The memory of one request. */
    public final class Reservation implements AutoCloseable {
        private final Object response;
        private final Thread thread = Thread.currentThread();
        private final RequestMemory binding = RequestMemory.bind(this::change);
        private volatile OptionalLong outputStartNanos = OptionalLong.empty();

        /** Guarded by this. */
        private long bytes;

        // Written while holding the budget's lock.
        private volatile long countedBytes;
        private volatile boolean cancelled;
        private volatile boolean closed;

        private Reservation(Object response) {
            this.response = response;
        }

        /** Permits the budget to cancel the request, which from now on only sends its output. */
        public void startOutput() {
            outputStartNanos = OptionalLong.of(nanoTime.getAsLong());
        }

        private boolean isSlow(long now) {
            return outputStartNanos.stream().anyMatch(start -> now - start >= SLOW_CLIENT_TIMEOUT.toNanos());
        }

        /** Small changes accumulate, so that a parser can report each value. */
        private synchronized void change(long difference) {
            if (Math.abs(bytes + difference - countedBytes) > SMALL_BYTES) {
                resize(this, bytes + difference);
            }
            bytes += difference;
        }

        /** @throws SkepException if another request has taken the memory */
        @Override
        public void close() {
            binding.close();
            synchronized (MemoryBudget.this) {
                closed = true;
                reservations.remove(this);
            }
            if (cancelled) {
                Thread.interrupted();
                throw SkepException.resource(
                        "CLIENT_TOO_SLOW",
                        "the output is incomplete: it took more than " + SLOW_CLIENT_TIMEOUT.toSeconds()
                                + " seconds, and another client needed the memory",
                        "redirect the output to a file, or select fewer objects with a filter",
                        null);
            }
        }
    }
}
