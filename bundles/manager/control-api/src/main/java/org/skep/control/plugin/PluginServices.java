package org.skep.control.plugin;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.service.component.ComponentServiceObjects;

/**
 * Tracks the services of one type that plug-ins register (OSGi whiteboard). A service is activated by its first call.
 * Activation during the bind could form a cycle, because plug-ins depend on the Control API.
 */
public final class PluginServices<S> {

    private final Duration timeout;
    private final Map<Object, PluginService<S>> services = new LinkedHashMap<>();

    /** @param timeout the time limit of each call */
    public PluginServices(Duration timeout) {
        this.timeout = timeout;
    }

    public void bind(ComponentServiceObjects<S> objects) {
        Bundle bundle = objects.getServiceReference().getBundle();
        // The bundle is null if the service has already been unregistered.
        if (bundle != null) {
            put(objects.getServiceReference(), String.valueOf(bundle.getSymbolicName()), objects::getService);
        }
    }

    public void unbind(ComponentServiceObjects<S> objects) {
        remove(objects.getServiceReference());
    }

    /** Adds a service without OSGi. The service is also the key for {@link #remove}. */
    public void add(String owner, S service) {
        put(service, owner, () -> service);
    }

    private synchronized void put(Object key, String owner, Supplier<S> lookup) {
        services.put(key, new PluginService<>(owner, lookup, timeout));
    }

    public synchronized void remove(Object key) {
        PluginService<S> removed = services.remove(key);
        if (removed != null) {
            removed.close();
        }
    }

    /** Returns the services sorted by owner, so that the order is the same on all nodes. */
    public synchronized List<PluginService<S>> all() {
        return services.values().stream()
                .sorted(Comparator.comparing((PluginService<S> service) -> service.owner()))
                .toList();
    }
}
