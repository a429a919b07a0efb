package org.skep.plugin.host;

import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Settings;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the controllers and settings that plug-ins register. The runners start no threads until this node leads. */
@Component(service = ExtensionHost.class, immediate = true)
public final class ExtensionHost {

    private static final Logger LOG = LoggerFactory.getLogger(ExtensionHost.class);

    private final ExtensionRegistry registry;
    private final SwarmContext context;
    private final Committer committer;
    private final Loops loops;
    private final Loop watchdog;

    /** The store while this node is the leader. Guarded by this. */
    private Optional<Store> leaderStore = Optional.empty();

    @Activate
    public ExtensionHost(
            @Reference ExtensionRegistry registry,
            @Reference SwarmAccess access,
            @Reference ExtensionOperations operations,
            @Reference Loops loops) {
        this.registry = registry;
        this.context = access.context();
        this.committer = operations.committer();
        this.loops = loops;
        this.watchdog = loops.open("skep-controller-watchdog");
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    synchronized void bindController(Controller controller, ServiceReference<Controller> reference) {
        owner(reference).ifPresent(owner -> {
            ControllerRunner runner = new ControllerRunner(
                    owner, controller, context, committer, loops.open("skep-controller-" + owner), watchdog, loops);
            registry.addRunner(reference, runner);
            leaderStore.ifPresent(runner::start);
        });
    }

    synchronized void unbindController(ServiceReference<Controller> reference) {
        registry.removeRunner(reference).ifPresent(ControllerRunner::close);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSettings(Settings settings, ServiceReference<Settings> reference) {
        owner(reference).ifPresent(owner -> {
            try {
                registry.addSettings(reference, owner, settings);
            } catch (RuntimeException | LinkageError e) {
                LOG.error("Cannot read the settings of plug-in {}", owner, e);
            }
        });
    }

    void unbindSettings(ServiceReference<Settings> reference) {
        registry.removeSettings(reference);
    }

    /** Returns empty if the service is no longer registered. */
    private static Optional<String> owner(ServiceReference<?> reference) {
        return Optional.ofNullable(reference.getBundle()).map(Bundle::getSymbolicName);
    }

    synchronized void startControllers(Store store) {
        leaderStore = Optional.of(store);
        registry.runners().forEach(runner -> runner.start(store));
    }

    synchronized void stopControllers() {
        leaderStore = Optional.empty();
        registry.runners().forEach(ControllerRunner::stop);
    }

    @Deactivate
    void close() {
        stopControllers();
        watchdog.close();
    }
}
