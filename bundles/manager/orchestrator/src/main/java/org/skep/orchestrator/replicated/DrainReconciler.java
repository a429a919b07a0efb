package org.skep.orchestrator.replicated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.orchestrator.update.PendingChecks;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.rules.NodeRules;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/** Replaces the running replicas of drained nodes in the update order and with the parallelism of their services. */
public final class DrainReconciler implements Reconciler {

    /** Any change may unblock a drain. The changes of other services are handled together after this delay. */
    private static final Duration RECHECK_DELAY = Duration.ofSeconds(1);

    /** Timers do not follow changes of the system clock, so a wait for a deadline reads the clock this often. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    /** The time that the scheduler gets to reconsider pending tasks after a node has become usable. */
    private static final Duration SCHEDULER_DELAY = Duration.ofSeconds(2);

    private static final Duration PULL_POLL_INTERVAL = Duration.ofMillis(250);

    private final Store store;
    private final PendingChecks checks;

    /** The services that have tasks on drained nodes. */
    private final Set<String> serviceIds = new HashSet<>();

    private Timers timers;
    private boolean recheckScheduled;
    private Timer deadlineTimer = () -> {};
    private Instant nodesSettledAt = Instant.MIN;

    public DrainReconciler(Store store, PendingChecks checks) {
        this.checks = checks;
        this.store = store;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        recheckScheduled = false;
        nodesSettledAt = timers.now().plus(SCHEDULER_DELAY);
        advance();
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        boolean affected = false;
        for (Change change : changes) {
            if (change.before() instanceof Node before && change.after() instanceof Node after) {
                affected |= after.getSpec().getAvailability() == NodeSpec.Availability.DRAIN;
                if (NodeRules.takesNewTasks(after) && !NodeRules.takesNewTasks(before)) {
                    nodesSettledAt = timers.now().plus(SCHEDULER_DELAY);
                }
            } else if (change.after() instanceof Task task && !affected) {
                affected = serviceIds.contains(task.getServiceId());
            }
        }
        if (affected) {
            advance();
        } else {
            scheduleRecheck();
        }
    }

    private void scheduleRecheck() {
        if (!serviceIds.isEmpty() && !recheckScheduled) {
            recheckScheduled = true;
            timers.after(RECHECK_DELAY, () -> {
                recheckScheduled = false;
                advance();
            });
        }
    }

    private void advance() throws InterruptedException {
        View view = store.view();
        Instant now = timers.now();
        serviceIds.clear();
        view.nodes().all().stream()
                .filter(node -> node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN)
                .flatMap(node -> view.tasks().onNode(node.getId()).stream())
                .filter(TaskStates::isActive)
                .forEach(task -> serviceIds.add(task.getServiceId()));
        // After an election, the scheduler rejects all nodes that have not connected yet.
        boolean nodesSettled = !now.isBefore(nodesSettledAt)
                && view.nodes().all().stream()
                        .noneMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN);
        List<Instant> deadlines = new ArrayList<>();
        for (String id : serviceIds) {
            Optional<Service> service =
                    view.services().get(id).filter(found -> found.getSpec().hasReplicated());
            if (service.isPresent()) {
                ServicePlan plan = new ServicePlan(view, service.get(), timers.now());
                ServiceDrain drain = new ServiceDrain(store, checks, plan, nodesSettled);
                drain.advance();
                if (plan.isIncomplete()) {
                    // This loop does not see all changes that free capacity, such as the removal of a config.
                    scheduleRecheck();
                }
                deadlines.add(nodesSettledAt);
                drain.deadlines().forEach(deadlines::add);
            }
        }
        checks.serviceIds().stream().filter(id -> !serviceIds.contains(id)).forEach(checks::cancel);
        if (!checks.serviceIds().isEmpty()) {
            deadlines.add(now.plus(PULL_POLL_INTERVAL));
        }
        deadlineTimer.cancel();
        deadlines.stream()
                .filter(time -> time.isAfter(now) && !time.equals(Instant.MAX))
                .min(Comparator.naturalOrder())
                .map(time -> Collections.min(List.of(time, now.plus(MAX_DELAY))))
                .ifPresent(time -> deadlineTimer = timers.after(Duration.between(timers.now(), time), this::advance));
    }
}
