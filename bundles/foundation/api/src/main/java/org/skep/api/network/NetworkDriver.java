package org.skep.api.network;

import java.util.List;
import org.skep.api.runtime.TaskDescription;

/**
 * A network driver, which sets up networks on this node. Register it as a component with the property
 * {@code skep.driver=<name>}. Methods may block and may be called concurrently, but never concurrently for the same
 * network.
 */
public interface NetworkDriver {

    /**
     * An optional service property: the local address that a socket of this host must bind to in order to reach tasks. Needed
     * by drivers that keep their subnets out of the host's main routing table.
     */
    String SOURCE_ADDRESS = "skep.source.address";

    /**
     * A service property: {@code true} if no network of this driver gives a task an interface of its host, and otherwise
     * {@code false}. Restricted operators can create networks only with {@code true}, and cannot attach services to
     * networks with {@code false}.
     */
    String ISOLATED = "skep.network.isolated";

    /**
     * An optional service property: the comma-separated options that select an interface of the host. Restricted
     * operators cannot create networks with these options.
     */
    String HOST_OPTIONS = "skep.network.host-options";

    /**
     * Validates a network before it is created.
     *
     * @throws org.skep.api.SkepException if the network is invalid; the message should name the problem and the valid
     *     values
     */
    void validate(NetworkDescription network);

    /**
     * Sets up the network on this node. Must be idempotent.
     *
     * @return the name of the network in the runtime
     * @throws org.skep.api.SkepException to reject the task with that message
     */
    String ensure(NetworkDescription network) throws InterruptedException;

    /**
     * Releases the network after the last task on this node has stopped using the network. Must succeed if the network
     * does not exist. If interrupted, return early and leave the thread's interrupt flag set; the call is then
     * repeated.
     *
     * @throws org.skep.api.SkepException with the code {@link org.skep.api.runtime.RuntimeDriver#UNAVAILABLE} to be
     *     called again later; after any other code, the network counts as released
     */
    void release(NetworkDescription network);

    /**
     * Whether this driver provides overlay networks, which span all hosts. The managers then allocate the addresses and
     * publish them through {@link SwarmNetworks}, and {@link #ensure} is called once this host has an address on the
     * network.
     */
    default boolean spansSwarm() {
        return false;
    }

    /**
     * Returns the addresses of this host's service discovery DNS servers for tasks on the network. Called after
     * {@link #ensure}. An empty list leaves name resolution to the runtime.
     */
    default List<String> nameServers(NetworkDescription network) {
        return List.of();
    }

    /**
     * Checks the connectivity to every other host on an overlay network. An interrupt ends the check.
     *
     * @return one result for each host that was checked
     * @throws org.skep.api.SkepException if this host is not attached to the network
     */
    default List<HostPath> check(NetworkDescription network) throws InterruptedException {
        return List.of();
    }

    /**
     * Checks that a task that has just started is connected as the driver requires. Called once for each driver of the
     * task's networks, before the task counts as running.
     *
     * @throws org.skep.api.SkepException to stop the task and fail it with that message
     */
    default void verify(TaskDescription task) throws InterruptedException {}

    /** Called when a task on the network has started on this host, or was found running after a daemon restart. */
    default void connected(NetworkDescription network, String taskId) {}
}
