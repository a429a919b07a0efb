package org.skep.rpc.server;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs rejected connections and calls, at most once per address and minute, with an overall limit. Log size and memory
 * use stay bounded.
 */
final class RejectionLog {

    private static final Logger LOG = LoggerFactory.getLogger(RejectionLog.class);
    private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_ADDRESSES = 1_000;
    private static final int MAX_LINES_PER_PERIOD = 60;

    private final LongSupplier nanoClock;
    private final Map<String, AddressState> entries = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, AddressState> eldest) {
            return size() > MAX_ADDRESSES;
        }
    };
    private long periodStart;
    private int linesInPeriod;

    /** When an address was last logged, and how often it was rejected since. */
    private record AddressState(long lastLoggedNanos, long suppressedCount) {}

    RejectionLog(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.periodStart = nanoClock.getAsLong();
    }

    /**
     * Logs a rejection, unless the address was logged within the last minute.
     *
     * @param address without the port
     * @param reason the reason, without the address
     */
    synchronized void logRejected(String address, String reason) {
        long now = nanoClock.getAsLong();
        AddressState entry = entries.get(address);
        if (entry != null && now - entry.lastLoggedNanos() < PERIOD_NANOS) {
            entries.put(address, new AddressState(entry.lastLoggedNanos(), entry.suppressedCount() + 1));
            return;
        }
        if (now - periodStart >= PERIOD_NANOS) {
            periodStart = now;
            linesInPeriod = 0;
        }
        if (++linesInPeriod > MAX_LINES_PER_PERIOD) {
            return;
        }
        long suppressed = entry == null ? 0 : entry.suppressedCount();
        entries.put(address, new AddressState(now, 0));
        LOG.warn(
                "Refused client {}: {}{}",
                address,
                printable(reason),
                suppressed == 0 ? "" : "; " + suppressed + " similar messages were suppressed");
        if (linesInPeriod == MAX_LINES_PER_PERIOD) {
            LOG.warn("Further refusals within this minute are not logged");
        }
    }

    /** Removes control characters, so that clients cannot forge log lines. */
    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}+", " ");
    }
}
