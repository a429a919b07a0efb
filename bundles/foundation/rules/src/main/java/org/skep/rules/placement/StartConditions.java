package org.skep.rules.placement;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.rules.SpecsInUse;
import org.skep.rules.StartOrder;
import org.skep.rules.volume.DrainRules;
import org.skep.store.View;

/** The part of a {@link ReplacementCheck} for dependencies. */
record StartConditions(View view) {

    /** Returns a start condition that the replacement would wait for, unless the dependency is starting or connecting. */
    Optional<String> startObstacle(Service service, String sourceNodeId, Instant now) {
        return unmetCondition(service, sourceNodeId, now)
                .filter(any -> view.nodes().all().stream()
                        .noneMatch(node -> node.getStatus().getState() == NodeStatus.State.UNKNOWN))
                .filter(any -> !new DrainRules(view).slotHealth(now).dependsOnStartingService(service));
    }

    /**
     * A drain does not wait for a dependency that the same drain has left without a node.
     *
     * @param sourceNodeId the node that the task leaves; empty to require all conditions
     */
    Optional<String> unmetCondition(Service service, String sourceNodeId, Instant now) {
        Stream<Service> revisions = SpecsInUse.keepsOldTasks(service)
                ? view.tasks().ofService(service.getId()).stream()
                        .filter(ReplacementNodes::stays)
                        .map(task -> SpecsInUse.revisionOf(task, service))
                        .distinct()
                : Stream.of(service);
        return revisions
                .flatMap(revision -> new StartOrder(view).obstacleForReplacement(service, revision, now).stream())
                .findFirst()
                .filter(any -> !new DrainRules(view).isDrained(sourceNodeId)
                        || !new DrainRules(view).slotHealth(now).dependsOnServiceDrainedFrom(service, sourceNodeId))
                .map("the replacement "::concat);
    }
}
