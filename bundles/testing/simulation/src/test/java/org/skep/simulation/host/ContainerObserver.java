package org.skep.simulation.host;

/** Receives what really happens on the hosts. */
public interface ContainerObserver {

    void started(Container container);

    /** The program exited before it worked. */
    void failedToStart(Container container);

    /** The program never begins to work. */
    void hung(Container container);

    /** The program worked only for a moment. */
    void crashed(Container container);

    /** A finite program has done its work. */
    void finished(Container container);

    /** Skep has stopped a working program. */
    void stopped(Container container);
}
