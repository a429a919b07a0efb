package org.skep.api.network;

import java.util.List;
import org.skep.api.runtime.TaskDescription;

/**
 * Makes networks available on this node. Register it as a component with the property {@code skep.driver=<name>}.
 * Methods may be called from several threads at once, never at once for the same network, and may block.
 */
public interface NetworkDriver {

    /**
     * An optional service property: the local address that a socket of this host must bind to in order to reach tasks. Needed
     * by drivers that keep their subnets out of the host's main routing table.
     */
    String SOURCE_ADDRESS = "skep.source.address";

    /**
     * Checks a network before it is created.
     *
     * @throws org.skep.api.SkepException naming what is wrong, and what would be right
     */
    void validate(NetworkDescription network);

    /**
     * Makes the network available on this node; finds it done when it is.
     *
     * @return the name the runtime knows the network by
     * @throws org.skep.api.SkepException the task is rejected with that message
     */
    String ensure(NetworkDescription network) throws InterruptedException;

    /**
     * No task on this node uses the network any more. One that is not there is released. An interrupt breaks it off and
     * stays in the thread's flag; the call is made again.
     *
     * @throws org.skep.api.SkepException with the code {@link org.skep.api.runtime.RuntimeDriver#UNAVAILABLE} to be
     *     called again a little later; after any other, the network counts as given back
     */
    void release(NetworkDescription network);

    /**
     * Whether each of its networks is one on all hosts. The swarm then gives out the addresses, and says through {@link
     * SwarmNetworks} who is where; {@link #ensure} is called once this host has an address of its own there.
     */
    default boolean spansSwarm() {
        return false;
    }

    /**
     * Addresses at which this host answers for the names of the swarm to tasks on the network, which {@link #ensure} has
     * made available; empty leaves names to the runtime.
     */
    default List<String> nameServers(NetworkDescription network) {
        return List.of();
    }

    /**
     * Looks how this host reaches each other one on a network that spans the swarm. An interrupt ends it.
     *
     * @return without hosts it did not get to
     * @throws org.skep.api.SkepException saying why this host is not on the network
     */
    default List<HostPath> check(NetworkDescription network) throws InterruptedException {
        return List.of();
    }

    /**
     * Checks that a task which has just started is connected as the driver requires. Called once for each driver of the task's
     * networks, before the task counts as running.
     *
     * @throws org.skep.api.SkepException the task is stopped, and fails with that message
     */
    default void verify(TaskDescription task) throws InterruptedException {}

    /** A task on this host has been connected to the network and started, or was found running after a restart. */
    default void connected(NetworkDescription network, String taskId) {}
}
