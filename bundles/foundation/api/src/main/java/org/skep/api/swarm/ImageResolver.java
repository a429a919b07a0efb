package org.skep.api.swarm;

import org.osgi.annotation.versioning.ProviderType;

/** Queries image registries from a manager. */
@ProviderType
public interface ImageResolver {

    /**
     * Returns the digest that the tag of a service's image has now. Uses the swarm's credentials if the service does.
     * Waits up to about 10 seconds. Registries may count the query as a pull.
     *
     * @throws org.skep.api.SkepException if the registry does not respond or does not have the tag
     */
    String newestDigest(String serviceId) throws InterruptedException;
}
