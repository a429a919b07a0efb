package org.skep.rules.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.skep.api.scheduling.NodeLoad;
import org.skep.protocol.GenericResource;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Resources;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.placement.PublishedPorts.HostPort;
import org.skep.rules.placement.PublishedPorts.Port;

/**
 * A node and the resources that its tasks use. Updates are incremental, so the cost of an update does not depend on the
 * number of tasks. A task may be recorded before the task's node is recorded.
 */
public final class PlacementNode implements NodeLoad {

    private final String id;
    private final Map<String, Integer> activeByService = new HashMap<>();
    /** The number of tasks that use each host port, by host address. */
    private final Map<Port, Map<String, Integer>> hostPorts = new HashMap<>();

    private final List<GenericResource> claimedGenericResources = new ArrayList<>();
    private Node node;
    private GenericResources freeGenericResources;
    private int active;
    private int tasksHoldingResources;
    private long reservedCpu;
    private long reservedMemory;

    public PlacementNode(String id) {
        this.id = id;
        setNode(null);
    }

    /**
     * Sets the node object, and recomputes the free generic resources.
     *
     * @param updated null if the node was removed or is not known yet
     */
    public void setNode(Node updated) {
        node = updated;
        freeGenericResources = new GenericResources(resources().getGenericList());
        freeGenericResources.take(claimedGenericResources);
    }

    /** Returns whether the node could take a task with these requirements if the given task were removed. */
    public boolean fitsWithout(Task task, TaskRequirements requirements) {
        remove(task);
        try {
            return NodeFilter.findRejecting(this, requirements).isEmpty();
        } finally {
            add(task);
        }
    }

    /** Returns false if only tasks refer to this node, and the node object is missing. */
    public boolean isKnown() {
        return node != null;
    }

    public Node node() {
        return isKnown() ? node : Node.getDefaultInstance();
    }

    /** Returns whether the node is ready and active. */
    public static boolean isAvailable(Node node) {
        return node.getStatus().getState() == NodeStatus.State.READY
                && node.getSpec().getAvailability() == Availability.ACTIVE;
    }

    public void add(Task task) {
        count(task, 1);
    }

    public void remove(Task task) {
        count(task, -1);
    }

    private void count(Task task, int delta) {
        if (active(task)) {
            active += delta;
            activeByService.merge(task.getServiceId(), delta, PlacementNode::sumOrNull);
        }
        if (holdsResources(task)) {
            tasksHoldingResources += delta;
            Resources reserved = task.getSpec().getResources().getReservations();
            reservedCpu += delta * reserved.getNanoCpus();
            reservedMemory += delta * reserved.getMemoryBytes();
            PublishedPorts.onHost(task.getEndpoint().getPortsList()).forEach(port -> count(port, delta));
            claim(task.getAssignedGenericResourcesList(), delta);
        }
    }

    private void count(HostPort port, int delta) {
        Map<String, Integer> addresses = hostPorts.computeIfAbsent(port.port(), first -> new TreeMap<>());
        addresses.merge(port.address(), delta, PlacementNode::sumOrNull);
        if (addresses.isEmpty()) {
            hostPorts.remove(port.port());
        }
    }

    private void claim(List<GenericResource> resources, int delta) {
        if (delta > 0) {
            claimedGenericResources.addAll(resources);
            freeGenericResources.take(resources);
        } else {
            resources.forEach(claimedGenericResources::remove);
            freeGenericResources.giveBack(resources);
        }
    }

    /** Returns null for zero, which removes the map entry. */
    private static Integer sumOrNull(Integer count, Integer delta) {
        int total = count + delta;
        return total == 0 ? null : total;
    }

    /**
     * Returns whether the task should run and has not completed. Completed job tasks stay in the store but do not
     * count.
     */
    public static boolean active(Task task) {
        return task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                && task.getStatus().getState() != TaskState.COMPLETE;
    }

    public static boolean holdsResources(Task task) {
        return ConstraintRejection.isOnNode(task);
    }

    public boolean isEmpty() {
        return active == 0 && tasksHoldingResources == 0;
    }

    public boolean fits(Resources requested) {
        return fits(requested.getNanoCpus(), nanoCpus() - reservedCpu)
                && fits(requested.getMemoryBytes(), memoryBytes() - reservedMemory)
                && (requested.getGenericCount() == 0 || freeGenericResources.fits(requested.getGenericList()));
    }

    private static boolean fits(long requested, long available) {
        return requested == 0 || requested <= available;
    }

    /** Selects the generic resources for a task whose reservations fit. */
    public List<GenericResource> chooseGenericResources(List<GenericResource> requested) {
        return requested.isEmpty() ? List.of() : freeGenericResources.choose(requested);
    }

    public boolean arePortsFree(Collection<HostPort> ports) {
        for (HostPort port : ports) {
            if (port.clashes(hostPorts.getOrDefault(port.port(), Map.of()).keySet())) {
                return false;
            }
        }
        return true;
    }

    /** Returns the number of active tasks of the service on this node. */
    public int active(String serviceId) {
        return activeByService.getOrDefault(serviceId, 0);
    }

    /** Returns the IDs of the services with active tasks on this node. */
    public Set<String> services() {
        return activeByService.keySet();
    }

    private Resources resources() {
        return node().getDescription().getResources();
    }

    @Override
    public String nodeId() {
        return id;
    }

    @Override
    public String hostname() {
        return node().getDescription().getHostname();
    }

    @Override
    public Map<String, String> labels() {
        return node().getSpec().getAnnotations().getLabelsMap();
    }

    @Override
    public int activeTasks() {
        return active;
    }

    @Override
    public long nanoCpus() {
        return resources().getNanoCpus();
    }

    @Override
    public long memoryBytes() {
        return resources().getMemoryBytes();
    }

    @Override
    public long reservedNanoCpus() {
        return reservedCpu;
    }

    @Override
    public long reservedMemoryBytes() {
        return reservedMemory;
    }

    /** Lists the contents in sorted order, so that equal nodes have equal strings. */
    @Override
    public String toString() {
        return id + (isKnown() ? "" : " unknown") + " active=" + new TreeMap<>(activeByService) + " holding="
                + tasksHoldingResources
                + " cpu=" + reservedCpu + " memory=" + reservedMemory + " ports=" + sorted(hostPorts.entrySet())
                + " claimed=" + sorted(claimedGenericResources);
    }

    private static List<String> sorted(Collection<?> values) {
        return values.stream().map(Object::toString).sorted().toList();
    }
}
