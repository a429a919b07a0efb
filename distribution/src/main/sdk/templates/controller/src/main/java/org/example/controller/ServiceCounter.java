package org.example.controller;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;

/** Runs on the leader, and adds an event whenever the number of services changes. */
@Component
public final class ServiceCounter implements Controller {

    /** The stored state, which the next leader also reads. */
    public record Count(int services) {
        static final ResourceType<Count> TYPE = ResourceType.of("count", Count.class);
    }

    @Override
    public String name() {
        return "PLUGIN_NAME";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        swarm.update(tx -> {
            Count count = new Count(tx.services().size());
            if (!tx.get(Count.TYPE, "last").orElse(new Count(0)).equals(count)) {
                tx.put(Count.TYPE, "last", count);
                tx.event("count", "services", Map.of("count", Integer.toString(count.services())));
            }
        });
        return Optional.empty();
    }
}
