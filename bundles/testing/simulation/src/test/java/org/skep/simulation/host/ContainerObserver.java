package org.skep.simulation.host;

/** Receives what really happens on the hosts. */
public interface ContainerObserver {

    void started(Container container);

    /** The program crashed or hung, which Skep could not predict. */
    void failedToStart(Container container);

    /** A finite program has done its work. */
    void finished(Container container);

    /** Skep has stopped a working program. */
    void stopped(Container container);
}
