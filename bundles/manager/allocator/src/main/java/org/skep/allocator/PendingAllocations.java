package org.skep.allocator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allocates objects of one kind and groups failed allocations by reason. If a retry of a group's first object fails for
 * the same reason, the rest of the group is skipped.
 */
final class PendingAllocations {

    /** Allocates the network resources of one kind of object. */
    interface ObjectAllocator {

        /** Returns whether the object is fully allocated or does not exist. */
        boolean isAllocated(View view, String id);

        /** Allocates the object's missing resources. */
        void allocate(Transaction tx, String id) throws NotAllocatableException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(PendingAllocations.class);

    private final Store store;
    private final ObjectAllocator allocator;
    private final Map<String, Set<String>> idsByReason = new LinkedHashMap<>();
    private final Map<String, String> reasonById = new HashMap<>();

    PendingAllocations(Store store, ObjectAllocator allocator) {
        this.store = store;
        this.allocator = allocator;
    }

    /** Allocates objects that are new or have changed. */
    void allocate(Collection<String> ids) throws InterruptedException {
        View view = store.view();
        List<String> unallocated = new ArrayList<>();
        for (String id : ids) {
            if (allocator.isAllocated(view, id)) {
                removePending(id);
            } else {
                unallocated.add(id);
            }
        }
        Batches.update(store, unallocated, this::tryAllocate);
    }

    /** Retries the failed allocations. */
    void retry() throws InterruptedException {
        Set<String> blockedReasons = new HashSet<>();
        while (!blockedReasons.containsAll(idsByReason.keySet())) {
            store.update(tx -> {
                retry(tx, blockedReasons);
                return null;
            });
        }
    }

    /**
     * Retries as many objects as fit in one transaction. Adds each reason that still applies to {@code blockedReasons}.
     */
    private void retry(Transaction tx, Set<String> blockedReasons) {
        for (int tries = 0; tries < Batches.CHANGES; tries++) {
            Optional<String> reason = idsByReason.keySet().stream()
                    .filter(each -> !blockedReasons.contains(each))
                    .findFirst();
            if (reason.isEmpty()) {
                return;
            }
            String id = idsByReason.get(reason.get()).iterator().next();
            tryAllocate(tx, id);
            if (reason.get().equals(reasonById.get(id))) {
                blockedReasons.add(reason.get());
            }
        }
    }

    private void tryAllocate(Transaction tx, String id) {
        try {
            allocator.allocate(tx, id);
            removePending(id);
        } catch (NotAllocatableException e) {
            if (!e.getMessage().equals(reasonById.get(id))) {
                removePending(id);
                reasonById.put(id, e.getMessage());
                idsByReason
                        .computeIfAbsent(e.getMessage(), PendingAllocations::logAndCreateGroup)
                        .add(id);
            }
        }
    }

    private static Set<String> logAndCreateGroup(String reason) {
        LOG.info("{}", reason);
        return new LinkedHashSet<>();
    }

    private void removePending(String id) {
        String reason = reasonById.remove(id);
        if (reason != null) {
            idsByReason.computeIfPresent(reason, (any, ids) -> {
                ids.remove(id);
                return ids.isEmpty() ? null : ids;
            });
        }
    }
}
