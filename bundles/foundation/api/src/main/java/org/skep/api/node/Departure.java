package org.skep.api.node;

/**
 * A leave hook, which releases resources when the node leaves its swarm. The hook is not called when the daemon stops,
 * because tasks then keep running. Register the hook as a service. All hooks are called before the {@link Roles}
 * conditions are unregistered.
 */
public interface Departure {

    /**
     * Releases all resources that the component holds for the swarm, and blocks until that is done. The component must
     * accept no new work afterwards.
     *
     * @throws org.skep.api.SkepException naming the resources that could not be released; the node leaves anyway
     */
    void depart() throws InterruptedException;
}
