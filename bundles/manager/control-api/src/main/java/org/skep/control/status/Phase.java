package org.skep.control.status;

/** The convergence state of a service or a slot. */
public enum Phase {
    /** The actual state matches the specification. */
    CONVERGED,
    /** Progress is being made. */
    UNDER_WAY,
    /** Convergence is unlikely without intervention. The swarm keeps trying. */
    STUCK
}
