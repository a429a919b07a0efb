package org.skep.api.util;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The share of the daemon's heap that one command or API request uses. Code reserves memory before it allocates an amount
 * that a user controls, because the daemon exits if its heap is full. The end of the request releases the memory.
 */
public final class RequestMemory implements AutoCloseable {

    /** The code of the error for a request that does not fit. */
    public static final String EXCEEDED = "MEMORY_EXCEEDED";

    private static final RequestMemory UNLIMITED = new RequestMemory(bytes -> {}, null);

    // As for the request's user, the entry point binds the value, so that the layers in between need not pass it.
    private static final ThreadLocal<RequestMemory> CURRENT = ThreadLocal.withInitial(() -> UNLIMITED);

    private final LongConsumer budget;
    private final RequestMemory outer;

    private RequestMemory(LongConsumer budget, RequestMemory outer) {
        this.budget = budget;
        this.outer = outer;
    }

    /**
     * Starts a request on the current thread, until {@link #close}.
     *
     * @param budget receives each change in bytes, from any thread, and throws to refuse an increase
     */
    public static RequestMemory bind(LongConsumer budget) {
        RequestMemory memory = new RequestMemory(budget, current());
        CURRENT.set(memory);
        return memory;
    }

    /** Returns the memory of this thread's request. Without a request, there is no limit. */
    public static RequestMemory current() {
        return CURRENT.get();
    }

    /** @throws org.skep.api.SkepException {@link #EXCEEDED} */
    public void reserve(long bytes) {
        budget.accept(bytes);
    }

    /** Releases reserved memory before the end of the request. */
    public void release(long bytes) {
        budget.accept(-bytes);
    }

    /** Runs work that keeps nothing large, and then releases what the work has reserved. */
    public <T> T releaseAfter(Supplier<T> work) {
        AtomicLong reserved = new AtomicLong();
        RequestMemory nested = bind(bytes -> {
            budget.accept(bytes);
            reserved.addAndGet(bytes);
        });
        try {
            return work.get();
        } finally {
            nested.close();
            release(reserved.get());
        }
    }

    /** Like {@link InputStream#readNBytes(int)}, and reserves the memory of the result. */
    public byte[] read(InputStream in, int maxBytes) throws IOException {
        byte[] content = new FilterInputStream(in) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = super.read(buffer, offset, length);
                // The pieces are copied into one array at the end.
                reserve(2L * Math.max(0, count));
                return count;
            }
        }.readNBytes(maxBytes);
        release(content.length);
        return content;
    }

    @Override
    public void close() {
        if (outer == UNLIMITED) {
            CURRENT.remove();
        } else {
            CURRENT.set(outer);
        }
    }
}
