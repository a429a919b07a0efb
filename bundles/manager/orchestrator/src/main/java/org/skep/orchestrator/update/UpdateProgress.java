package org.skep.orchestrator.update;

import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import org.skep.orchestrator.plan.ModeOrchestrator;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Service;
import org.skep.store.View;

/**
 * The progress of each slot in a rolling update. This is only a cache that avoids scanning all tasks on every change. A
 * new leader rebuilds it from the tasks.
 */
final class UpdateProgress {

    private final Service service;
    private final ModeOrchestrator mode;
    private final UpdateSettings settings;
    private final LogPosition start;
    private final SortedMap<SlotKey, SlotUpdate> slots = new TreeMap<>();

    UpdateProgress(ServicePlan plan, ModeOrchestrator mode) {
        this.service = plan.service();
        this.mode = mode;
        this.settings = UpdateSettings.of(service);
        // Without an update status, the update has not started, so tasks that have already ended do not count.
        this.start = service.hasUpdateStatus()
                ? LogPosition.started(service.getUpdateStatus())
                : new LogPosition(plan.view().index() + 1, plan.now());
        plan.slots().values().forEach(slot -> put(plan.view(), slot));
    }

    private void put(View view, Slot slot) {
        SlotUpdate update = SlotUpdate.of(slot, service, view, start, settings.monitor());
        boolean included = update.started() || update.waiting() && mode.isUpdatable(view, service, slot);
        if (included) {
            slots.put(slot.key(), update);
        } else {
            slots.remove(slot.key());
        }
    }

    void refresh(View view, Collection<SlotKey> changed) {
        for (SlotKey key : changed) {
            Slot.of(service, view, key).ifPresentOrElse(slot -> put(view, slot), () -> slots.remove(key));
        }
    }

    boolean isCurrentFor(Service current) {
        return current.getMeta().getVersion().equals(service.getMeta().getVersion());
    }

    Service service() {
        return service;
    }

    ModeOrchestrator mode() {
        return mode;
    }

    UpdateSettings settings() {
        return settings;
    }

    /** Returns the slots that are part of the update, in order. */
    Collection<SlotUpdate> slots() {
        return slots.values();
    }
}
