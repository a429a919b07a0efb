package org.skep.agent;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the runtime driver for this node's tasks, and registers the {@link NodeRuntime} service while that driver is
 * available.
 */
@Component(
        immediate = true,
        service = {})
public final class RuntimeSelector {

    private static final Logger LOG = LoggerFactory.getLogger(RuntimeSelector.class);

    private static final long CLOSE_TIMEOUT_MILLIS = 2000;

    private final BundleContext context;
    private final String selectedName;
    /** Drivers are instantiated lazily, because most nodes need only one driver and its classes. */
    private final Map<String, ComponentServiceObjects<RuntimeDriver>> drivers = new HashMap<>();

    private Thread cleanupThread;
    private boolean closed;
    private ServiceRegistration<NodeRuntime> registration;
    private ComponentServiceObjects<RuntimeDriver> registeredDriver;

    @Activate
    public RuntimeSelector(BundleContext context, @Reference NodeConfig config) {
        this.context = context;
        this.selectedName = new RuntimeFile(config.stateDir()).choose(config.runtime());
        LOG.info("tasks run as {}", selectedName.equals(RuntimeFile.DOCKER) ? "containers" : "processes");
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(skep.driver=*)")
    synchronized void addDriver(ComponentServiceObjects<RuntimeDriver> driver, Map<String, Object> properties) {
        drivers.put(name(properties), driver);
        updateRegistration();
        if (!closed
                && selectedName.equals(RuntimeFile.DOCKER)
                && name(properties).equals(RuntimeFile.PROCESS)) {
            cleanupThread = Threads.start("runtime-selection", () -> removeProcessTasks(driver));
        }
    }

    /**
     * Removes tasks that ran as processes before this node switched to containers. Otherwise the old processes would
     * keep running alongside the containers that replace them.
     */
    private static void removeProcessTasks(ComponentServiceObjects<RuntimeDriver> processDriver) {
        try {
            RuntimeDriver driver = processDriver.getService();
            try {
                driver.retain(Set.of());
            } finally {
                processDriver.ungetService(driver);
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("processes of earlier tasks may be left on this host: {}", e.toString());
        }
    }

    synchronized void removeDriver(ComponentServiceObjects<RuntimeDriver> driver, Map<String, Object> properties) {
        drivers.remove(name(properties), driver);
        updateRegistration();
    }

    @Deactivate
    void close() throws InterruptedException {
        Thread thread;
        synchronized (this) {
            closed = true;
            updateRegistration();
            thread = cleanupThread;
        }
        if (thread != null) {
            thread.interrupt();
            thread.join(CLOSE_TIMEOUT_MILLIS);
        }
    }

    private static String name(Map<String, Object> properties) {
        return String.valueOf(properties.get("skep.driver"));
    }

    /**
     * Registers or unregisters the {@link NodeRuntime} service, depending on whether the selected driver is available.
     */
    private void updateRegistration() {
        ComponentServiceObjects<RuntimeDriver> selected = closed ? null : drivers.get(selectedName);
        if (selected == registeredDriver) {
            return;
        }
        if (registration != null) {
            ServiceRegistration<NodeRuntime> old = registration;
            registration = null;
            registeredDriver = null;
            unregister(old);
        }
        RuntimeDriver driver = selected == null ? null : selected.getService();
        if (driver != null) {
            registeredDriver = selected;
            registration = context.registerService(NodeRuntime.class, new ChosenRuntime(selectedName, driver), null);
        }
    }

    private static void unregister(ServiceRegistration<NodeRuntime> registration) {
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            LOG.debug("the framework unregistered the runtime first", e);
        }
    }

    private record ChosenRuntime(String name, RuntimeDriver driver) implements NodeRuntime {}
}
