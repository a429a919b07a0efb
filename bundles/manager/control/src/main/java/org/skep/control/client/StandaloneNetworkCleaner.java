package org.skep.control.client;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.network.StandaloneNetworks;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.ThreadLoops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes a network from this manager's engine after any manager has removed the network from the swarm. */
@Component(immediate = true)
public final class StandaloneNetworkCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(StandaloneNetworkCleaner.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final Loop loop = new ThreadLoops().open("standalone-networks");
    private final Control control;
    private final StandaloneNetworks engine;
    private final Store store;
    private Store.Watch watch;
    private Loop.Timer next = () -> {};

    @Activate
    public StandaloneNetworkCleaner(
            @Reference Control control, @Reference Store store, @Reference StandaloneNetworks engine) {
        this.control = control.withDefault(Principal.DAEMON);
        this.engine = engine;
        this.store = store;
    }

    @Activate
    void start() {
        watch = store.watch(Set.of(Kind.NETWORK), changes -> loop.execute(() -> schedule(Duration.ofMillis(200))));
    }

    private void schedule(Duration delay) {
        next.cancel();
        next = loop.after(delay, this::clean);
    }

    private void clean() {
        try {
            Set<String> removed = new HashSet<>(engine.ids());
            if (!removed.isEmpty()) {
                // This manager's own state may lack a new network.
                control.networks().list().forEach(network -> removed.remove(network.getId()));
            }
            removed.removeIf(engine::remove);
            if (removed.isEmpty()) {
                return;
            }
        } catch (RuntimeException e) {
            LOG.debug("Cannot remove networks from the engine", e);
        }
        schedule(RETRY_DELAY);
    }

    @Deactivate
    void close() throws InterruptedException {
        watch.close();
        loop.shutdown(Duration.ofSeconds(1));
    }
}
