package org.skep.rpc.server;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Divides a resource fairly among client addresses. When the quota is exhausted, a lease of the address with the
 * highest usage is evicted in favor of an address with lower usage, so that one client cannot lock others out.
 * Thread-safe.
 */
final class FairQuota {

    /**
     * The size of the quota.
     *
     * @param total for all addresses together
     * @param perAddress for one address
     */
    record Limits(long total, long perAddress) {}

    private final Limits limits;
    private final Map<String, Usage> usageByAddress = new HashMap<>();
    private long used;

    private static final class Usage {
        final Set<Lease> leases = new LinkedHashSet<>();
        long used;
    }

    FairQuota(Limits limits) {
        this.limits = limits;
    }

    /** The amount that one connection or call holds, initially zero. */
    final class Lease {

        private final String address;
        private final Runnable onEvict;
        private long size;
        private boolean evicted;

        private Lease(String address, Runnable onEvict) {
            this.address = address;
            this.onEvict = onEvict;
        }

        /**
         * @return false if the quota is exhausted or this lease was evicted; the lease is unchanged, and its holder
         *     should close
         */
        boolean acquire(long amount) {
            return FairQuota.this.acquire(this, amount);
        }

        /** Releases the whole amount. The lease can be used again. */
        void release() {
            FairQuota.this.release(this);
        }
    }

    /** @param onEvict closes the holder when the lease is evicted; called at most once, on any thread */
    Lease newLease(String address, Runnable onEvict) {
        return new Lease(address, onEvict);
    }

    private boolean acquire(Lease lease, long amount) {
        Lease victim = null;
        synchronized (this) {
            Usage ownUsage = usageByAddress.computeIfAbsent(lease.address, address -> new Usage());
            boolean fits = !lease.evicted && ownUsage.used + amount <= limits.perAddress();
            if (fits && used + amount > limits.total()) {
                victim = findLeaseToEvict(ownUsage.used + amount);
                fits = victim != null && used + amount - victim.size <= limits.total();
            }
            if (!fits) {
                removeIfEmpty(lease.address, ownUsage);
                return false;
            }
            if (victim != null) {
                victim.evicted = true;
                release(victim);
            }
            ownUsage.leases.add(lease);
            ownUsage.used += amount;
            lease.size += amount;
            used += amount;
        }
        if (victim != null) {
            victim.onEvict.run();
        }
        return true;
    }

    /**
     * Returns the lease to evict: the largest lease (the oldest on a tie) of the address with the highest usage.
     * Returns null if that usage does not exceed the threshold.
     */
    private Lease findLeaseToEvict(long threshold) {
        return usageByAddress.values().stream()
                .max(Comparator.comparingLong(usage -> usage.used))
                .filter(usage -> usage.used > threshold)
                .map(usage -> usage.leases)
                .flatMap(FairQuota::largestLease)
                .orElse(null);
    }

    private static Optional<Lease> largestLease(Collection<Lease> leases) {
        return leases.stream().reduce((largestSoFar, next) -> next.size > largestSoFar.size ? next : largestSoFar);
    }

    private synchronized void release(Lease lease) {
        Usage ownUsage = usageByAddress.get(lease.address);
        if (ownUsage != null && ownUsage.leases.remove(lease)) {
            ownUsage.used -= lease.size;
            used -= lease.size;
            lease.size = 0;
            removeIfEmpty(lease.address, ownUsage);
        }
    }

    private void removeIfEmpty(String address, Usage usage) {
        if (usage.leases.isEmpty()) {
            usageByAddress.remove(address);
        }
    }
}
