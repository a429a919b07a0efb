package org.skep.rules.placement;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.rules.SlotHealth;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * The tasks of a service that a stop-first drain handles next. They still need a {@link ReplacementCheck}.
 *
 * @param tasks empty with an empty obstacle while other tasks are starting
 */
public record DrainTurn(List<Task> tasks, Optional<String> obstacle) {

    /**
     * Selects the next tasks of a stop-first drain. Each unavailable slot uses up a part of the parallelism.
     *
     * @param nodesSettled whether a task that the scheduler has rejected is known to fit on no node
     */
    public static DrainTurn next(View view, Service service, List<Task> waiting, boolean nodesSettled, Instant now) {
        StartConditions conditions = new StartConditions(view);
        DrainRules rules = new DrainRules(view);
        Map<Long, List<Task>> slots = view.tasks().ofService(service.getId()).stream()
                .collect(Collectors.groupingBy(Task::getSlot, TreeMap::new, Collectors.toList()));
        waiting.forEach(task -> slots.remove(task.getSlot()));
        List<SlotHealth> unavailable = slots.values().stream()
                // A slot that has used up its restarts blocks only the drain that has moved the slot.
                .filter(slot -> slot.stream().anyMatch(VolumeUse::isActive)
                        || rules.isDrained(Collections.max(slot, LogPosition.OLDEST_TASK_FIRST)
                                .getDrainedNodeId()))
                .map(slot -> rules.slotHealth(now).of(service, slot))
                .filter(health -> health.state() != SlotHealth.State.HEALTHY)
                .toList();
        long parallelism =
                service.getSpec().hasUpdate() ? service.getSpec().getUpdate().getParallelism() : 1;
        long count = parallelism == 0 ? waiting.size() : parallelism - unavailable.size();
        String source = waiting.isEmpty() ? "" : waiting.get(0).getNodeId();
        boolean isMet = conditions.unmetCondition(service, "", now).isEmpty();
        if (count > 0
                && (isMet
                        || nodesSettled
                                && conditions
                                        .unmetCondition(service, source, now)
                                        .isEmpty())) {
            return new DrainTurn(
                    waiting.stream()
                            .filter(task -> isMet || task.getNodeId().equals(source))
                            .limit(count)
                            .toList(),
                    Optional.empty());
        }
        return new DrainTurn(
                List.of(),
                unavailable.stream()
                        .filter(health -> health.state() == SlotHealth.State.FAILED
                                || nodesSettled && health.state() == SlotHealth.State.UNSCHEDULABLE)
                        .map(SlotHealth::reason)
                        .findFirst()
                        .or(() -> conditions.startObstacle(service, source, now).filter(any -> nodesSettled)));
    }
}
