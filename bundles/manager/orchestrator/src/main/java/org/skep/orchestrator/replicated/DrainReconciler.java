package org.skep.orchestrator.replicated;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.placement.NodeRules;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;

/** Replaces the running replicas of drained nodes in the update order and with the parallelism of their services. */
public final class DrainReconciler implements Reconciler {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The time that the scheduler gets to reconsider pending tasks after a node has become usable. */
    private static final Duration SCHEDULER_DELAY = Duration.ofSeconds(2);

    private final Store store;

    /** The services that have tasks on drained nodes. */
    private final Set<String> serviceIds = new HashSet<>();

    private Timers timers;
    private boolean polling;
    private Instant nodesSettledAt = Instant.MIN;

    public DrainReconciler(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        polling = false;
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
        }
    }

    private void advance() throws InterruptedException {
        View view = store.view();
        serviceIds.clear();
        view.nodes().all().stream()
                .filter(node -> node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN)
                .flatMap(node -> view.tasks().onNode(node.getId()).stream())
                .filter(TaskStates::isActive)
                .forEach(task -> serviceIds.add(task.getServiceId()));
        // After an election, the scheduler rejects all nodes that have not connected yet.
        boolean nodesSettled = !timers.now().isBefore(nodesSettledAt)
                && view.nodes().all().stream()
                        .noneMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN);
        for (String id : serviceIds) {
            Optional<Service> service =
                    view.services().get(id).filter(found -> found.getSpec().hasReplicated());
            if (service.isPresent()) {
                new ServiceDrain(store, new ServicePlan(view, service.get(), timers.now()), nodesSettled).advance();
            }
        }
        if (!serviceIds.isEmpty() && !polling) {
            polling = true;
            timers.after(POLL_INTERVAL, () -> {
                polling = false;
                advance();
            });
        }
    }
}
