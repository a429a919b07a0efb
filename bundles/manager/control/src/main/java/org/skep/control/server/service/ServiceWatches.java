package org.skep.control.server.service;

import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.ServiceChanges;
import org.skep.control.server.ManagerStore;
import org.skep.control.status.ServiceState;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Service;
import org.skep.store.Changes;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;

/**
 * Watches services in this manager's own store, so a leader change does not affect a watch. A watch keeps only the
 * latest view, so a slow reader uses no extra memory.
 */
@Component(service = ServiceWatches.class)
public final class ServiceWatches {

    private final ManagerStore store;
    private final InstantSource clock;
    private final Set<ServiceWatch> watches = ConcurrentHashMap.newKeySet();

    @Activate
    public ServiceWatches(@Reference ManagerStore store) {
        this(store, InstantSource.system());
    }

    ServiceWatches(ManagerStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void bindStore(Store service) {
        // A watch gets the store when it starts. This reference exists only to close watches when the store is removed.
    }

    void unbindStore(Store service) {
        watches.stream().filter(serviceWatch -> serviceWatch.source == service).forEach(ServiceWatch::close);
    }

    @Deactivate
    public void close() {
        watches.forEach(ServiceWatch::close);
    }

    /** Starts a watch that never returns a state older than the given service. */
    public ServiceChanges.Follower follow(Service service) {
        ServiceWatch serviceWatch = new ServiceWatch(
                store.awaitStore(),
                service.getId(),
                service.getMeta().getVersion().getIndex());
        watches.add(serviceWatch);
        serviceWatch.start();
        return serviceWatch;
    }

    private final class ServiceWatch implements ServiceChanges.Follower {

        private final Store source;
        private final String serviceId;
        private final long minIndex;
        private Store.Watch watch;
        private volatile View latestView;
        private boolean hasUpdate;
        private boolean closed;
        private ServiceState lastReturned;

        ServiceWatch(Store source, String serviceId, long minIndex) {
            this.source = source;
            this.serviceId = serviceId;
            this.minIndex = minIndex;
        }

        void start() {
            watch = source.watch(EnumSet.of(Kind.SERVICE, Kind.TASK, Kind.NODE), this::changed);
        }

        private synchronized void changed(Changes changes) {
            if (changes.view().index() >= minIndex) {
                latestView = changes.view();
                hasUpdate = true;
                notifyAll();
            }
        }

        @Override
        public ServiceState next(Duration timeout) throws InterruptedException {
            long deadline = System.nanoTime() + timeout.toNanos();
            while (true) {
                boolean updated = await(deadline);
                // The status also depends on the time, so compute it even without an update.
                Optional<ServiceState> status = Optional.ofNullable(latestView).map(this::computeStatus);
                if (status.isPresent() && !status.get().equals(lastReturned)) {
                    lastReturned = status.get();
                    return lastReturned;
                }
                if (!updated) {
                    return null;
                }
            }
        }

        private synchronized boolean await(long deadline) throws InterruptedException {
            long remaining = deadline - System.nanoTime();
            while (!hasUpdate && !closed && remaining > 0) {
                wait(remaining / 1_000_000 + 1);
                remaining = deadline - System.nanoTime();
            }
            if (closed) {
                throw SkepException.state(
                        ErrorCodes.INTERRUPTED,
                        "cannot follow the service: this node was demoted, or its manager has stopped",
                        "the change continues in the background; run \"service ps\" on a manager");
            }
            boolean updated = hasUpdate;
            hasUpdate = false;
            return updated;
        }

        private ServiceState computeStatus(View view) {
            Service service =
                    view.services().get(serviceId).orElseThrow(() -> ControlErrors.notFound("service", serviceId));
            return ServiceState.of(service, view.tasks().allOfService(serviceId), view.nodes()::get, clock.instant());
        }

        @Override
        public void close() {
            watches.remove(this);
            if (watch != null) {
                watch.close();
            }
            synchronized (this) {
                closed = true;
                notifyAll();
            }
        }
    }
}
