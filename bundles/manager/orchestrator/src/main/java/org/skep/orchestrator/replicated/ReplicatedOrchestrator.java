package org.skep.orchestrator.replicated;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.skep.orchestrator.plan.ModeOrchestrator;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.Slot;
import org.skep.orchestrator.plan.SlotKey;
import org.skep.orchestrator.restart.RestartSupervisor;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.volume.Sources;
import org.skep.store.View;

/** Orchestrates replicated services. */
public final class ReplicatedOrchestrator implements ModeOrchestrator {

    @Override
    public void reconcile(ServicePlan plan) {
        Service service = plan.service();
        if (ServiceDefaults.isStopped(service.getSpec())) {
            plan.slots().values().forEach(plan::stopForResume);
            return;
        }
        List<Slot> filled = new ArrayList<>();
        List<Slot> empty = new ArrayList<>();
        plan.slots().values().forEach(slot -> (slot.isFilled() ? filled : empty).add(slot));
        // Negative if the service has too many replicas.
        long replicaDeficit = service.getSpec().getReplicated().getReplicas() - filled.size();
        if (replicaDeficit > 0) {
            addReplicas(plan, filled, empty, replicaDeficit);
            filled.forEach(slot -> RestartSupervisor.reconcileSlot(plan, slot));
        } else {
            empty.forEach(slot -> remove(plan, slot));
            List<Slot> order = removalOrder(filled);
            if (filled.stream().flatMap(slot -> slot.tasks().stream()).anyMatch(Sources::hasAnonymousData)) {
                // Replicas return in the lowest free slots, and must find their own anonymous volumes.
                order.sort(Comparator.comparing(Slot::key).reversed());
            }
            // A new canary in another slot would have to pass the checks again.
            order.sort(Comparator.comparing(slot -> hasCanary(service, slot)));
            order.subList(0, (int) -replicaDeficit).forEach(slot -> remove(plan, slot));
            order.subList((int) -replicaDeficit, order.size())
                    .forEach(slot -> RestartSupervisor.reconcileSlot(plan, slot));
        }
    }

    @Override
    public void reconcileSlot(ServicePlan plan, Slot slot) {
        RestartSupervisor.reconcileSlot(plan, slot);
    }

    /** Creates tasks in the slots of stopped tasks, and then in the lowest free slots. */
    private static void addReplicas(ServicePlan plan, List<Slot> filled, List<Slot> empty, long replicaDeficit) {
        Set<SlotKey> taken = filled.stream().map(Slot::key).collect(Collectors.toSet());
        Stream.concat(
                        empty.stream()
                                .filter(slot -> slot.newest().getResting())
                                .map(Slot::key),
                        LongStream.iterate(1, number -> number + 1).mapToObj(number -> new SlotKey(number, "")))
                .filter(taken::add)
                .limit(replicaDeficit)
                .forEach(plan::fillSlot);
    }

    private static boolean hasCanary(Service service, Slot slot) {
        return CheckedUpdates.isUnpromoted(service)
                && slot.activeTasks().stream()
                        .anyMatch(task -> task.getSpecVersion().equals(service.getSpecVersion()));
    }

    private static void remove(ServicePlan plan, Slot slot) {
        slot.tasks().forEach(task -> plan.setDesiredState(task, TaskState.REMOVE));
    }

    /**
     * Returns the order in which slots are removed when scaling down. Slots on the nodes with the most replicas come
     * first, to keep the service balanced. Among those, slots that are not running come first, then higher slot
     * numbers.
     */
    static List<Slot> removalOrder(List<Slot> slots) {
        List<Slot> keepFirst = new ArrayList<>(slots);
        keepFirst.sort(Comparator.comparing((Slot slot) -> !slot.isRunning()).thenComparing(Slot::key));
        Map<String, Integer> slotCountByNode = new HashMap<>();
        Map<SlotKey, Integer> rankOnNode = new HashMap<>();
        for (Slot slot : keepFirst) {
            List<Task> activeTasks = slot.activeTasks();
            boolean hasSingleNode =
                    activeTasks.size() == 1 && !activeTasks.get(0).getNodeId().isEmpty();
            rankOnNode.put(
                    slot.key(),
                    hasSingleNode
                            ? slotCountByNode.merge(activeTasks.get(0).getNodeId(), 1, Integer::sum)
                            : Integer.MAX_VALUE);
        }
        keepFirst.sort(Comparator.comparing(slot -> rankOnNode.get(slot.key())));
        List<Slot> order = new ArrayList<>(keepFirst);
        Collections.reverse(order);
        return order;
    }

    @Override
    public boolean isUpdatable(View view, Service service, Slot slot) {
        return slot.isFilled();
    }
}
