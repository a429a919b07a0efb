package org.skep.orchestrator.plan;

import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.GenericResource;
import org.skep.protocol.Node;
import org.skep.protocol.Resources;
import org.skep.protocol.Task;
import org.skep.rules.placement.GenericResources;

/** The remaining resources of a node, from which its tasks' reservations are subtracted in turn. */
public final class NodeCapacity {

    private final boolean hasReportedResources;
    private final List<GenericResource> advertisedGeneric;
    private final GenericResources remainingGeneric;
    private long remainingNanoCpus;
    private long remainingMemoryBytes;

    public NodeCapacity(Node node) {
        Resources resources = node.getDescription().getResources();
        // A node that has not reported its resources yet counts as having room for every task, so that the node's tasks
        // are not stopped.
        hasReportedResources = resources.getNanoCpus() > 0 && resources.getMemoryBytes() > 0;
        remainingNanoCpus = resources.getNanoCpus();
        remainingMemoryBytes = resources.getMemoryBytes();
        advertisedGeneric = resources.getGenericList();
        remainingGeneric = new GenericResources(advertisedGeneric);
    }

    /**
     * Subtracts the task's reservations and generic resources. Returns false, and subtracts nothing, if they do not
     * fit.
     */
    public boolean tryReserve(Task task) {
        Resources reserved = task.getSpec().getResources().getReservations();
        boolean fits = !hasReportedResources
                || reserved.getNanoCpus() <= remainingNanoCpus
                        && reserved.getMemoryBytes() <= remainingMemoryBytes
                        && hasGenericResources(task.getAssignedGenericResourcesList());
        if (fits) {
            remainingNanoCpus -= reserved.getNanoCpus();
            remainingMemoryBytes -= reserved.getMemoryBytes();
            remainingGeneric.take(task.getAssignedGenericResourcesList());
        }
        return fits;
    }

    private boolean hasGenericResources(List<GenericResource> assigned) {
        return advertisedGeneric.containsAll(assigned.stream()
                        .filter(GenericResource::hasNamedResourceSpec)
                        .toList())
                && remainingGeneric.fits(discreteResources(assigned).toList());
    }

    private static Stream<GenericResource> discreteResources(List<GenericResource> assigned) {
        return assigned.stream().filter(GenericResource::hasDiscreteResourceSpec);
    }
}
