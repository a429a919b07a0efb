package org.skep.api.swarm;

import java.util.List;
import java.util.function.Predicate;

/**
 * A change of a service by a user who is limited to stacks.
 *
 * @param service the service after the change
 * @param ownServices the services of the user's stacks before the change
 * @param otherServices all other services; do not name them in an error
 * @param usableSecret tests whether the service may use the secret with a name
 */
public record LimitedChange(
        ServiceDefinition service,
        List<ServiceDefinition> ownServices,
        List<ServiceDefinition> otherServices,
        Predicate<String> usableSecret) {}
