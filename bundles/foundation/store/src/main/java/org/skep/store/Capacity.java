package org.skep.store;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.ManagerCapacity;
import org.skep.protocol.value.ByteSize;

/**
 * The heap that a state needs, and the heap that the managers have for it. Sizes are {@link HeapCost} estimates in
 * bytes.
 *
 * <p>A service reserves the memory for its tasks when it is stored. The reservation is derived from the state, so
 * neither concurrent changes nor a new leader can promise the same memory twice.
 *
 * @param services the services and the revisions
 * @param otherObjects all other objects except tasks
 * @param storedTasks the tasks that exist
 * @param reservedTasks the tasks that the services can have, including their history
 * @param managers the managers that have reported their heap size
 */
public record Capacity(long services, long otherObjects, long storedTasks, long reservedTasks, List<Manager> managers) {

    /** The code of the error for a change that does not fit. */
    public static final String EXCEEDED = ErrorCodes.CAPACITY_EXCEEDED;

    public Capacity {
        managers = List.copyOf(managers);
    }

    /** A manager and its maximum heap size. */
    public record Manager(String name, long heapBytes) {

        /** Returns the manager that runs this code. */
        public static Manager local(String name) {
            return new Manager(name, Runtime.getRuntime().maxMemory());
        }

        public long capacity() {
            return ManagerCapacity.of(heapBytes);
        }
    }

    /** Returns the memory that is in use or reserved. */
    public long used() {
        return services + otherObjects + Math.max(storedTasks, reservedTasks);
    }

    /** Returns the capacity of the smallest manager. */
    public long limit() {
        return smallest().capacity();
    }

    /** Includes this manager, because its report is missing or outdated for a moment after it starts. */
    private Manager smallest() {
        return Stream.concat(managers.stream(), Stream.of(Manager.local("the leader")))
                .min(Comparator.comparingLong(Manager::heapBytes))
                .orElseThrow();
    }

    private long stored() {
        return services + otherObjects + storedTasks;
    }

    /** Returns the memory that is left for additional tasks; not positive if the state is full. */
    public long roomForTasks() {
        return limit() - stored();
    }

    /** Replacements may exceed the limit by a tenth, so that a full swarm still restarts its tasks. */
    public long roomForReplacements() {
        return roomForTasks() + limit() / 10;
    }

    /** Whether the existing objects leave no room for additional tasks. */
    public boolean isFull() {
        return roomForTasks() <= 0;
    }

    /**
     * Whether the tasks are so far beyond this manager's own capacity that scheduling could exhaust the heap. This
     * requires a state from an older version, or a restart with a smaller heap.
     */
    public boolean isOverloaded() {
        return storedTasks > Manager.local("").capacity() / 4 * 5;
    }

    /**
     * Checks a change that a user or a joining node requested. Changes that remove objects or scale services down
     * always pass.
     *
     * @param before the capacity before the change
     * @throws SkepException {@link #EXCEEDED}
     */
    public void checkChangeFrom(Capacity before) {
        if (used() <= limit()) {
            return;
        }
        if (limit() < before.limit()) {
            checkManager(smallest());
        }
        if (hasGrownFrom(before)) {
            throw SkepException.state(
                    EXCEEDED,
                    "the change does not fit in the managers' memory: the swarm would need " + ByteSize.print(used())
                            + " instead of " + ByteSize.print(before.used()) + ", and " + describeLimit(),
                    "use fewer replicas, remove unused objects, lower \"swarm update --task-history-limit\", or restart"
                            + " the managers with a larger heap in SKEPD_OPTS=-Xmx");
        }
    }

    /**
     * Refuses a large change before its objects are built, because these objects alone could exhaust the heap.
     *
     * @throws SkepException {@link #EXCEEDED}
     */
    public void checkRoomForServices(long addedBytes) {
        if (addedBytes > limit() / 10) {
            new Capacity(services + addedBytes, otherObjects, storedTasks, reservedTasks, managers)
                    .checkChangeFrom(this);
        }
    }

    private boolean hasGrownFrom(Capacity before) {
        // Scaling down adds a revision, which may be larger than the tasks that it frees.
        boolean scaledDown = reservedTasks < before.reservedTasks && otherObjects <= before.otherObjects;
        return !scaledDown && requested() > before.requested();
    }

    private long requested() {
        return services + otherObjects + reservedTasks;
    }

    /**
     * Checks that a node can hold this state as a manager.
     *
     * @throws SkepException {@link #EXCEEDED}
     */
    public void checkManager(Manager manager) {
        if (used() > manager.capacity()) {
            throw SkepException.state(
                    EXCEEDED,
                    manager.name() + " has too little memory to be a manager: the swarm needs "
                            + ByteSize.print(used()) + ", and the node's heap of "
                            + ByteSize.print(manager.heapBytes()) + " has a capacity of "
                            + ByteSize.print(manager.capacity()),
                    "restart skepd on the node with a larger heap in SKEPD_OPTS=-Xmx, or use a host with more memory");
        }
    }

    /** Explains why no tasks are created while the state {@linkplain #isFull is full}. */
    public String describeFull() {
        return "the managers are full and create no more tasks: the stored objects need " + ByteSize.print(stored())
                + ", and " + describeLimit()
                + "; remove or scale down services, or restart the managers with a larger heap in SKEPD_OPTS=-Xmx";
    }

    private String describeLimit() {
        return "the capacity of " + smallest().name() + " is " + ByteSize.print(limit())
                + (limit() == ManagerCapacity.MAX_BYTES ? ", which is the maximum for any heap size" : "");
    }
}
