package org.skep.rules.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.rules.NodeRules;
import org.skep.rules.SpecsInUse;
import org.skep.rules.StartOrder;
import org.skep.rules.placement.Verdict.Cause;
import org.skep.store.View;

/** The next step of a rolling update. */
public final class UpdateReplacement extends Replacement {

    /**
     * @param waiting the running tasks whose slots the update has not begun, in the order of the update
     * @param unassigned the update's new tasks that have no node yet
     * @param limit how many of the waiting tasks the step may replace; empty if the step begins no slot
     * @param isStalled whether no other slot can make room
     * @param needsDependencies whether the step would stop a task that the dependencies must not interrupt
     */
    public record Step(
            List<Task> waiting,
            List<Task> unassigned,
            OptionalLong limit,
            boolean startFirst,
            boolean isStalled,
            boolean needsDependencies) {}

    private final Service service;
    private final Step step;

    public UpdateReplacement(View view, Service service, Step step, Optional<Duration> maxWait) {
        super(view, List.of(new Group(service, service.getSpec(), step.waiting())), maxWait);
        this.service = service;
        this.step = step;
    }

    @Override
    List<Node> destinations(Group group, ReplacementNodes nodes) {
        List<Node> destinations = nodes.destinations(group.tasks(), group.spec());
        // The same deploy may still make room.
        return destinations.isEmpty() ? nodes.suitableNodes(group.spec()) : destinations;
    }

    /** An update waits for its dependencies without a limit. */
    @Override
    Verdict checkDependencies(Group group, Instant now) {
        return Optional.of(service)
                .filter(any -> step.needsDependencies())
                .flatMap(any -> new StartOrder(view).obstacleForReplacement(service, service, now))
                .map(reason -> Verdict.waiting(Cause.DEPENDENCY, reason))
                .orElse(Verdict.ready(List.of()));
    }

    @Override
    Verdict checkNodes(ReplacementNodes nodes) {
        if (step.limit().isEmpty()) {
            return Verdict.ready(List.of());
        }
        ServiceSpec spec = service.getSpec();
        // A task that cannot leave a broken node fails the update at once, in either order.
        Optional<String> obstacle = step.waiting().stream()
                .filter(this::runsOnUnhealthyNode)
                .flatMap(task -> new ReplacementNodes(view).reserve(task, spec).stream())
                .findFirst();
        if (obstacle.isPresent()) {
            return Verdict.blocked(Cause.NODE, obstacle.get());
        }
        // The room that an earlier step has counted on is taken, although the scheduler has not assigned that task yet.
        step.unassigned().forEach(task -> nodes.reserve(task, spec));
        boolean isRollback = SpecsInUse.isRollback(service.getUpdateStatus().getState());
        List<Task> ready = new ArrayList<>();
        for (Iterator<Task> tasks = step.waiting().iterator();
                ready.size() < step.limit().getAsLong() && tasks.hasNext(); ) {
            Task task = tasks.next();
            // With start-first, an old task stays while its new task waits for room.
            obstacle = step.startFirst()
                    ? Optional.empty()
                    : nodes.explainSeparation(task, spec)
                            .filter(any -> isRollback)
                            .or(() -> nodes.reserve(task, spec));
            if (obstacle.isEmpty()) {
                ready.add(task);
            }
        }
        return obstacle.filter(any -> ready.isEmpty() && step.isStalled())
                .map(reason -> Verdict.blocked(Cause.NODE, reason))
                .orElse(Verdict.ready(ready));
    }

    private boolean runsOnUnhealthyNode(Task task) {
        return view.nodes()
                .get(task.getNodeId())
                .filter(node -> !NodeRules.isHealthy(node))
                .isPresent();
    }
}
