package org.skep.agent.support;

/** Signals that a task must wait for a dependency, such as a driver or a secret. */
public final class DependencyUnavailableException extends RuntimeException {
    public DependencyUnavailableException(String reason) {
        super(reason, null, false, false);
    }
}
