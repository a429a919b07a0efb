package org.skep.api.command;

import java.util.Iterator;
import java.util.List;

/**
 * A completion provider, which supplies live values for tab completion, such as service names.
 *
 * <p>Register an implementation as a component with the service type {@code Candidates}, and name the implementation's
 * class in picocli's {@code completionCandidates}. The shell finds the service by that class name, so the component
 * must keep its default name. The shell requests the values on every completion, so the provider must read the values
 * from memory without blocking.
 */
public abstract class Candidates implements Iterable<String> {

    /** Returns the current values, or an empty list if they are unavailable. Must not throw. */
    protected abstract List<String> values();

    @Override
    public final Iterator<String> iterator() {
        return values().iterator();
    }
}
