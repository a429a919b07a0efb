package org.skep.api.swarm;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds options and explanations to services. Register an implementation as a service. Methods must return within two
 * seconds.
 *
 * <p>Labels can also be set while the plug-in is stopped, and two concurrent changes are validated independently. A
 * controller must therefore tolerate invalid and conflicting values.
 */
public interface ServiceExtension {

    /** Returns the options, which must be the same for each call. */
    List<ServiceOption> options();

    /**
     * Checks a new or changed service that has at least one of the options. Called on the leader.
     *
     * @param others all other services, as they will be after the change, and their old revisions that still serve or
     *     that the rollback of a failed release restores. {@link Index#on} finds services without reading the whole list.
     * @throws org.skep.api.SkepException to reject the change
     */
    default void validate(ServiceDefinition service, List<ServiceDefinition> others) {}

    /**
     * Checks that a user who is limited to stacks does not reach other stacks through an option. Called on the leader
     * before {@link #validate}, and also for rollbacks. Such a user cannot change an option while its plug-in is
     * stopped.
     *
     * @throws org.skep.api.SkepException to reject the change
     */
    default void authorize(LimitedChange change) {}

    /**
     * Like {@link #authorize}, for each user without host access: a restricted operator, or a user who is limited to
     * stacks. Use this method for a value that only admins may choose.
     *
     * @throws org.skep.api.SkepException to reject the change
     */
    default void authorizeRestricted(ServiceDefinition service) {}

    /**
     * Returns the TCP ports of the service's tasks that must be reachable from all nodes because of an option. Skep
     * attaches such tasks to the ingress network, and replaces tasks that lack a port. The result must depend only on the
     * option's value. Called on the leader, after {@link #validate}, and stored with the service.
     */
    default Set<Integer> taskPorts(ServiceDefinition service, ServiceOption option) {
        return Set.of();
    }

    /**
     * Returns the TCP ports that no service may start to publish, each with its user, such as {@code HTTP routes}.
     * Called on the leader. If the method fails, no port is reserved.
     *
     * @param services all services, as they are after the change that publishes a port
     */
    default Map<Integer, String> reservedPorts(List<ServiceDefinition> services) {
        return Map.of();
    }

    /**
     * Returns warnings about a valid service that has at least one of the options. Called on the leader, after the leader
     * has accepted a change from any client.
     */
    default List<String> warnings(ServiceDefinition service) {
        return List.of();
    }

    /** Returns lines for {@code service explain}. Called on the leader, for any service. */
    default List<String> explain(String serviceId) {
        return List.of();
    }
}
