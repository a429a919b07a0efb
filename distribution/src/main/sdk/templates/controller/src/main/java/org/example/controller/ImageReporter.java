package org.example.controller;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;

/** Runs on the leader, and adds an event whenever a service gets another image. */
@Component
public final class ImageReporter implements Controller {

    /** The stored state of one service, which the next leader also reads. */
    public record Reported(String image) {

        static final ResourceType<Reported> TYPE = ResourceType.of("reported", Reported.class);
    }

    /** Selects the changed services. The stored names include services that were removed while the plug-in was stopped. */
    private final WorkQueue queue = new WorkQueue(ImageReporter::affectedServices);

    private static List<String> affectedServices(SwarmChanges changes) {
        return Stream.concat(changes.serviceNames().stream(), changes.resourceNames(Reported.TYPE).stream())
                .toList();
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
        return queue.process(swarm.localView(), swarm.now(), name -> {
            swarm.update(tx -> report(tx, name));
            return Optional.empty();
        });
    }

    private static void report(SwarmTransaction tx, String name) {
        Optional<Reported> current =
                tx.service(name).map(service -> new Reported(service.definition().image()));
        if (current.isEmpty()) {
            tx.delete(Reported.TYPE, name);
        } else if (!current.equals(tx.get(Reported.TYPE, name))) {
            tx.put(Reported.TYPE, name, current.get());
            tx.event("image", name, Map.of("image", current.get().image()));
        }
    }
}
