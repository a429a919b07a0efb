package org.skep.plugins.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.DriverConflict;

/**
 * Registers a {@link DriverConflict} for each driver name that several bundles declare. This bundle starts before the
 * node joins its swarm, so no task can use the driver that happens to start first.
 */
@Component(service = {})
public final class DriverConflictTracker implements BundleListener {

    private final BundleContext context;
    private final BundleInstaller installer;
    private final Map<DriverConflict, ServiceRegistration<?>> registrations = new HashMap<>();
    private boolean closed;

    @Activate
    public DriverConflictTracker(BundleContext context, @Reference BundleInstaller installer) {
        this.context = context;
        this.installer = installer;
    }

    @Activate
    void start() {
        context.addBundleListener(this);
        // Reading all bundles would delay the start of each daemon.
        if (Stream.of(context.getBundles()).anyMatch(BundleInstaller::isPlugin)) {
            refresh();
        }
    }

    @Deactivate
    synchronized void close() {
        closed = true;
        context.removeBundleListener(this);
        registrations.values().forEach(ServiceRegistration::unregister);
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if ((event.getType() & (BundleEvent.INSTALLED | BundleEvent.UPDATED | BundleEvent.UNINSTALLED)) != 0
                && BundleInstaller.isPlugin(event.getBundle())) {
            refresh();
        }
    }

    private synchronized void refresh() {
        if (closed) {
            return;
        }
        List<DriverConflict> conflicts =
                DriverOwners.installed(installer, DriverName::declaredBy).conflicts();
        for (DriverConflict conflict : conflicts) {
            registrations.computeIfAbsent(conflict, key -> context.registerService(DriverConflict.class, key, null));
        }
        for (DriverConflict conflict : List.copyOf(registrations.keySet())) {
            if (!conflicts.contains(conflict)) {
                registrations.remove(conflict).unregister();
            }
        }
    }
}
