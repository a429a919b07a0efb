package org.skep.control.support;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Holds a dynamic OSGi service. A replacement may be bound before the old service is unbound. Thread-safe. */
public final class DynamicReference<T> {

    private final AtomicReference<T> current = new AtomicReference<>();
    private final Runnable onChange;

    /** @param onChange called when the service is bound or unbound */
    public DynamicReference(Runnable onChange) {
        this.onChange = onChange;
    }

    public void bind(T service) {
        current.set(service);
        onChange.run();
    }

    public void unbind(T service) {
        if (current.compareAndSet(service, null)) {
            onChange.run();
        }
    }

    public Optional<T> get() {
        return Optional.ofNullable(current.get());
    }
}
