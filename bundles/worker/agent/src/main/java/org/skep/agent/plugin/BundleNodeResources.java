package org.skep.agent.plugin;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.swarm.NodeResources;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Watch;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.ThreadLoops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link NodeResources} service. Each bundle gets an instance that reads only the bundle's resources. */
@Component(scope = ServiceScope.BUNDLE)
public final class BundleNodeResources implements NodeResources {

    private static final Logger LOG = LoggerFactory.getLogger(BundleNodeResources.class);

    private final String owner;
    private final NodeResourceCache cache;
    private final Loops loops;

    // Guarded by this.
    private final Set<ResourceWatch<?>> watches = new HashSet<>();
    private boolean closed;

    @Activate
    public BundleNodeResources(ComponentContext component, @Reference NodeResourceCache cache) {
        this(component.getUsingBundle().getSymbolicName(), cache, new ThreadLoops());
    }

    BundleNodeResources(String owner, NodeResourceCache cache, Loops loops) {
        this.owner = owner;
        this.cache = cache;
        this.loops = loops;
    }

    @Override
    public synchronized <T extends Record> Watch watch(ResourceType<T> type, Consumer<List<Resource<T>>> listener) {
        if (!type.delivered()) {
            throw new IllegalArgumentException("resources of the kind " + type.kind() + " are not delivered to nodes");
        }
        if (closed) {
            throw new IllegalStateException("plugin " + owner + " has released this instance of NodeResources");
        }
        ResourceWatch<T> watch = new ResourceWatch<>(type, listener);
        watches.add(watch);
        cache.subscribe(watch.subscription);
        return watch;
    }

    @Deactivate
    void close() {
        List<ResourceWatch<?>> remaining;
        synchronized (this) {
            closed = true;
            remaining = List.copyOf(watches);
        }
        remaining.forEach(ResourceWatch::abandon);
    }

    private final class ResourceWatch<T extends Record> implements Watch {
        private final ResourceType<T> type;
        private final Consumer<List<Resource<T>>> listener;
        private final NodeResourceCache.Subscription subscription;
        private final Loop loop = loops.open("skep-resources-" + owner);
        private final AtomicBoolean scheduled = new AtomicBoolean();

        // Only the loop uses these fields. A change that cannot be decoded stays pending, until a later change replaces
        // it.
        private final Map<String, Optional<PluginResource>> pending = new HashMap<>();
        private final SortedMap<String, Resource<T>> decoded = new TreeMap<>();

        ResourceWatch(ResourceType<T> type, Consumer<List<Resource<T>>> listener) {
            this.type = type;
            this.listener = listener;
            this.subscription =
                    new NodeResourceCache.Subscription(PluginResources.prefix(owner, type.kind()), this::schedule);
        }

        private void schedule() {
            if (scheduled.compareAndSet(false, true)) {
                loop.execute(this::deliver);
            }
        }

        private void deliver() {
            scheduled.set(false);
            try {
                pending.putAll(cache.takeChanges(subscription));
                pending.forEach((id, change) -> change.ifPresentOrElse(
                        resource -> decoded.put(id, PluginResources.decode(resource, type)), () -> decoded.remove(id)));
                pending.clear();
                listener.accept(List.copyOf(decoded.values()));
            } catch (RuntimeException | Error e) {
                LOG.error("A watch of plug-in {} failed", owner, e);
            }
        }

        private void remove() {
            synchronized (BundleNodeResources.this) {
                watches.remove(this);
            }
            cache.unsubscribe(subscription);
        }

        /** Does not wait for the listener, so that a listener that hangs cannot delay the stop of a bundle. */
        void abandon() {
            remove();
            try {
                loop.shutdown(Duration.ZERO);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void close() {
            remove();
            loop.close();
        }
    }
}
