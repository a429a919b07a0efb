package org.skep.plugins.internal;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.ListenerHook;

/**
 * Activates the services of one starting bundle, because the component of a service is not activated before its first
 * use.
 *
 * <p>As a hook, this class activates each service before other bundles are notified of the service. If a constructor
 * blocked in the call of another bundle, the framework could never unregister the service.
 */
final class ServiceActivator implements EventListenerHook {

    private final Bundle bundle;
    private final BundleDiagnostics diagnostics;
    private final List<ServiceReference<?>> held = new CopyOnWriteArrayList<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private volatile boolean abandoned;

    ServiceActivator(Bundle bundle, BundleDiagnostics diagnostics) {
        this.bundle = bundle;
        this.diagnostics = diagnostics;
    }

    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerHook.ListenerInfo>> listeners) {
        ServiceReference<?> service = event.getServiceReference();
        if (event.getType() != ServiceEvent.REGISTERED || !bundle.equals(service.getBundle()) || activate(service)) {
            return;
        }
        // Without a failed component, the cause may be a cycle of references that the rest of the start resolves.
        if (abandoned || diagnostics.hasFailedComponent(bundle)) {
            addProblem(service);
            listeners.clear();
        }
    }

    /** Activates the services that the hook has not activated, and then releases all services. */
    void finish() {
        // A blocked start may end when the bundle already runs another version.
        if (abandoned) {
            return;
        }
        for (ServiceReference<?> service : BundleDrivers.services(bundle)) {
            if (problems.isEmpty() && !held.contains(service) && !activate(service) && service.getBundle() != null) {
                addProblem(service);
            }
        }
        held.forEach(service -> bundle.getBundleContext().ungetService(service));
    }

    /** Notes that the installer no longer waits for the start. */
    void abandon() {
        abandoned = true;
    }

    /** Returns one line for each service that cannot be created. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    private boolean activate(ServiceReference<?> service) {
        // The bundle's own context sees the same classes as the service.
        boolean created = bundle.getBundleContext().getService(service) != null;
        if (created) {
            held.add(service);
        }
        return created;
    }

    private void addProblem(ServiceReference<?> service) {
        problems.add(Objects.toString(service.getProperty("component.name"), "a service")
                + " cannot be created; see the skepd log");
    }
}
