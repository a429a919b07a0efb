package org.skep.compose;

/**
 * An entry of a service's {@code depends_on}.
 *
 * @param required whether it is an error if the dependency is not part of the project
 * @param restart whether the service's tasks are replaced whenever the dependency's tasks are replaced
 */
public record Dependency(Condition condition, boolean required, boolean restart) {

    /** The state that the dependency must reach before the service starts. */
    public enum Condition {
        SERVICE_STARTED,
        SERVICE_HEALTHY,
        SERVICE_COMPLETED_SUCCESSFULLY
    }
}
