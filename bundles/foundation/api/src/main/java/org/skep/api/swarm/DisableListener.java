package org.skep.api.swarm;

/** An OSGi service that ends what outlives the plug-in's components, such as a process. Stored data must stay. */
public interface DisableListener {

    /** Called on each node before {@code plugin disable} stops the bundle that has registered this service. */
    void beforeDisable() throws InterruptedException;
}
