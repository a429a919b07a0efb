package org.skep.plugin.host;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import org.skep.store.Changes;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The watches of plug-ins on this node. A watch pauses while the node has no store. Thread-safe. */
public final class PluginWatches {

    private static final Logger LOG = LoggerFactory.getLogger(PluginWatches.class);

    private final Loops loops;

    // Guarded by this.
    private final Set<StoreWatch> watches = new HashSet<>();
    private Optional<Store> store = Optional.empty();

    public PluginWatches(Loops loops) {
        this.loops = loops;
    }

    public synchronized void setStore(Optional<Store> current) {
        store = current;
        watches.forEach(watch -> watch.subscribe(current));
    }

    Group newGroup(String owner) {
        return new Group(owner);
    }

    /** Closes a loop without waiting, because the plug-in's code on the loop may hang. */
    static void abandon(Loop loop) {
        try {
            loop.shutdown(Duration.ZERO);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Watches that are closed together. */
    final class Group {
        private final String owner;
        private boolean closed;

        private Group(String owner) {
            this.owner = owner;
        }

        Watch open(Set<Topic> topics, Consumer<View> listener) {
            synchronized (PluginWatches.this) {
                if (closed) {
                    throw new IllegalStateException("plugin " + owner + " can no longer use this instance of Swarm");
                }
                StoreWatch watch = new StoreWatch(this, new TopicFilter(owner, topics), listener);
                watches.add(watch);
                watch.subscribe(store);
                return watch;
            }
        }

        void close() {
            synchronized (PluginWatches.this) {
                closed = true;
                for (StoreWatch watch : List.copyOf(watches)) {
                    if (watch.group == this) {
                        watch.remove();
                        abandon(watch.loop);
                    }
                }
            }
        }
    }

    /** Keeps only the latest view, so a slow listener uses no extra memory. */
    private final class StoreWatch implements Watch {
        private final Group group;
        private final TopicFilter filter;
        private final Consumer<View> listener;
        private final Loop loop;
        private final AtomicReference<View> undelivered = new AtomicReference<>();
        private Store.Watch subscription = () -> {};

        StoreWatch(Group group, TopicFilter filter, Consumer<View> listener) {
            this.group = group;
            this.filter = filter;
            this.listener = listener;
            this.loop = loops.open("skep-watch-" + filter.owner());
        }

        void subscribe(Optional<Store> source) {
            subscription.close();
            subscription = source.isEmpty() ? () -> {} : filter.watch(source.get(), this::changed);
        }

        private void changed(Changes changes) {
            // A manager that is joining has an empty store at first.
            if (changes.view().cluster().isPresent() && undelivered.getAndSet(changes.view()) == null) {
                loop.executeSoon(this::deliver);
            }
        }

        private void deliver() {
            try {
                listener.accept(undelivered.getAndSet(null));
            } catch (RuntimeException | Error e) {
                LOG.error("A watch of plug-in {} failed", filter.owner(), e);
            }
        }

        void remove() {
            synchronized (PluginWatches.this) {
                watches.remove(this);
                subscription.close();
            }
        }

        @Override
        public void close() {
            remove();
            loop.close();
        }
    }
}
