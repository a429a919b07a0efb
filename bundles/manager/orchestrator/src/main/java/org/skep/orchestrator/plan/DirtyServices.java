package org.skep.orchestrator.plan;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;

/** A queue of services to reconcile, either completely or only in some slots. */
public final class DirtyServices {

    private final Map<String, DirtyService> entries = new LinkedHashMap<>();

    /**
     * @param allSlots whether to reconcile the whole service
     * @param slots the slots to reconcile otherwise
     */
    public record DirtyService(String serviceId, boolean allSlots, Set<SlotKey> slots) {}

    public void clear() {
        entries.clear();
    }

    /** Marks the whole service. */
    public void add(String serviceId) {
        if (!serviceId.isEmpty()) {
            entries.put(serviceId, new DirtyService(serviceId, true, Set.of()));
        }
    }

    /** Marks the task's slot. The task of a pre-start step belongs to no slot. */
    public void add(Service service, Task task) {
        if (PreStartSteps.isStep(task)) {
            return;
        }
        DirtyService entry =
                entries.computeIfAbsent(service.getId(), id -> new DirtyService(id, false, new HashSet<>()));
        if (!entry.allSlots()) {
            entry.slots().add(SlotKey.of(task, service));
        }
    }

    /** Removes and returns up to {@code limit} services, oldest first. */
    public List<DirtyService> poll(int limit) {
        List<DirtyService> batch = entries.values().stream().limit(limit).toList();
        batch.forEach(entry -> entries.remove(entry.serviceId()));
        return batch;
    }
}
