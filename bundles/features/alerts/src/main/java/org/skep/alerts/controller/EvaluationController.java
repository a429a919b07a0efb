package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.alert.ConditionSource;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;

/** Polls the condition sources, and turns their conditions into alerts and queued messages. */
@Component(service = Controller.class)
public final class EvaluationController implements Controller {

    private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

    private final Duration wait;
    private final List<PolledSource> sources = new CopyOnWriteArrayList<>();
    private final ReleaseAnnouncer releases = new ReleaseAnnouncer();
    private SourcePoller poller = new SourcePoller();

    public EvaluationController() {
        this(BackgroundCall.DEFAULT_WAIT);
    }

    EvaluationController(Duration wait) {
        this.wait = wait;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addSource(ConditionSource source) {
        sources.add(new PolledSource(source, wait));
    }

    /** Also called for each source when this component is deactivated. */
    public void removeSource(ConditionSource source) {
        for (PolledSource polled : sources) {
            if (polled.source() == source) {
                sources.remove(polled);
                polled.interrupt();
            }
        }
    }

    @Override
    public String name() {
        return "evaluate";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of();
    }

    @Override
    public void start() {
        poller = new SourcePoller();
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        Instant now = swarm.now();
        Observation observation = poller.poll(swarm, sources, now);
        boolean complete = false;
        while (!complete) {
            complete = swarm.compute(tx -> new AlertUpdater(tx, now).apply(observation));
        }
        releases.announce(swarm, now);
        return Optional.of(MIN_INTERVAL);
    }
}
