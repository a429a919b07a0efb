package org.skep.rules.placement;

import java.util.List;
import java.util.Set;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.protocol.Placement;
import org.skep.protocol.Resources;
import org.skep.protocol.Task;
import org.skep.rules.placement.PublishedPorts.HostPort;
import org.skep.store.View;

/**
 * The scheduling requirements of a task, computed once per group.
 *
 * @param spreadLabels the labels of the spread preferences, in order of precedence
 * @param strategy the name of the placement strategy
 */
public record TaskRequirements(
        SpecKey key,
        String serviceId,
        NodeRequirements nodeRequirements,
        Resources reservations,
        Set<HostPort> hostPorts,
        long maxReplicas,
        List<SpreadLabel> spreadLabels,
        String strategy) {

    /** @throws org.skep.rules.InvalidConstraintException if a constraint is invalid */
    public static TaskRequirements of(Task task, View view) {
        Placement placement = task.getSpec().getPlacement();
        return new TaskRequirements(
                SpecKey.of(task),
                task.getServiceId(),
                NodeRequirements.of(task, view),
                task.getSpec().getResources().getReservations(),
                PublishedPorts.onHost(task.getEndpoint().getPortsList()),
                placement.getMaxReplicas(),
                SpreadLabel.fromPreferences(placement.getPreferencesList()),
                placement.getStrategy().isEmpty() ? PlacementStrategy.DEFAULT : placement.getStrategy());
    }
}
