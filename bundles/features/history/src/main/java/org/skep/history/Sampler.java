package org.skep.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.monitor.SeriesSource;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the samples of all sources. Each source has a thread, so a source that hangs delays no other source. */
@Component(service = Controller.class)
public final class Sampler implements Controller {

    private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final SeriesStore store;
    private final Set<SeriesSource> sources = ConcurrentHashMap.newKeySet();
    private final Set<SeriesSource> busy = ConcurrentHashMap.newKeySet();
    private final Set<SeriesSource> failing = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Threads.unboundedPool("skep-history-source");

    @Activate
    public Sampler(@Reference LocalHistory history) {
        store = history.store();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSource(SeriesSource source) {
        sources.add(source);
    }

    void unbindSource(SeriesSource source) {
        sources.remove(source);
        failing.remove(source);
    }

    @Deactivate
    void stop() {
        threads.shutdownNow();
    }

    @Override
    public String name() {
        return "sampler";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of();
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        Instant now = swarm.now();
        List<Callable<Object>> calls = sources.stream()
                .map(source -> Executors.callable(() -> sample(source, now)))
                .toList();
        threads.invokeAll(calls, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        // Start just after the next step has begun, so that each step gets one sample.
        Instant next = Resolution.FINE.time(Resolution.FINE.step(now) + 1).plusMillis(100);
        return Optional.of(Collections.max(List.of(Duration.ZERO, Duration.between(swarm.now(), next))));
    }

    private void sample(SeriesSource source, Instant time) {
        if (!busy.add(source)) {
            return;
        }
        try {
            int refused = store.record(time, source.sample());
            if (refused > 0) {
                report(source, refused + " series exceed the limit of " + SeriesStore.MAX_SERIES);
            } else {
                failing.remove(source);
            }
        } catch (InterruptedException e) {
            // The call has timed out, or the leadership has ended.
            LOG.debug("Interrupted {}", source.getClass().getName(), e);
        } catch (RuntimeException | LinkageError e) {
            report(source, e.toString());
        } finally {
            busy.remove(source);
        }
    }

    private void report(SeriesSource source, String problem) {
        if (failing.add(source)) {
            LOG.warn("The history lacks samples of {}: {}", source.getClass().getName(), problem);
        }
    }
}
