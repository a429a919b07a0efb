package org.skep.releases;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;

/**
 * Promotes canaries that have run long enough. The option is a check that stays pending until the promotion, so
 * commands keep waiting for the update.
 */
@Component(service = Controller.class)
public final class AutoPromoter implements Controller {
    @Override
    public String name() {
        return "auto-promote";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        List<Duration> delays = new ArrayList<>();
        for (ServiceInfo service : swarm.localView().servicesBy(ServiceInfo.CHECKED_UPDATES).stream()
                .toList()) {
            if (waitingUpdate(service).isPresent()) {
                swarm.compute(tx -> tx.service(service.id()).flatMap(current -> advance(tx, current, swarm.now())))
                        .ifPresent(delays::add);
            }
        }
        return delays.stream().min(Comparator.naturalOrder());
    }

    private static Optional<UpdateInfo> waitingUpdate(ServiceInfo service) {
        return service.checkedUpdate().filter(update -> update.waitsFor(CanaryOptions.AUTO_PROMOTE));
    }

    /** Returns the time until the promotion is due. */
    private static Optional<Duration> advance(SwarmTransaction tx, ServiceInfo service, Instant now) {
        UpdateInfo update = waitingUpdate(service).orElse(null);
        if (update == null) {
            return Optional.empty();
        }
        Optional<Duration> delay = CanaryOptions.promotionDelay(service.definition());
        if (update.stage() == UpdateInfo.Stage.CANARIES_RUNNING && !update.promoted() && delay.isPresent()) {
            Duration left =
                    delay.get().minus(Duration.between(update.checkpoint().orElseThrow(), now));
            if (left.compareTo(Duration.ZERO) > 0) {
                return Optional.of(left);
            }
            tx.promote(service.id());
        }
        tx.passCheck(service.id(), CanaryOptions.AUTO_PROMOTE);
        return Optional.empty();
    }
}
