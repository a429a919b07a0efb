package org.skep.ingress.dns;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.ingress.certificate.CertificateStatus;
import org.skep.ingress.text.Texts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the TXT records of orders that have ended. */
@Component(service = Controller.class)
public final class DnsCleanupController implements Controller {

    private static final Logger LOG = LoggerFactory.getLogger(DnsCleanupController.class);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
    private static final Duration MAX_AGE = Duration.ofDays(2);

    private final DnsChallenges challenges;
    private final Map<String, Instant> nextAttempts = new HashMap<>();

    @Activate
    public DnsCleanupController(@Reference DnsChallenges challenges) {
        this.challenges = challenges;
    }

    @Override
    public String name() {
        return "dns-cleanup";
    }

    @Override
    public Set<RestoreMode> pausedIn() {
        return Set.of(RestoreMode.REHEARSAL);
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES);
    }

    /** Removes one record in each call, so that calls stay short. */
    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();

        nextAttempts.values().removeIf(time -> !time.isAfter(swarm.now()));
        for (Resource<PendingRecord> stored : view.resources(PendingRecord.TYPE)) {
            if (!isNeeded(stored.value(), view) && !nextAttempts.containsKey(stored.name())) {
                remove(swarm, view, stored);
                return Optional.of(Duration.ZERO);
            }
        }
        return nextAttempts.isEmpty() ? Optional.empty() : Optional.of(RETRY_DELAY);
    }

    /** A CA can reuse a pending challenge, and thus its value, for the next order of the host name. */
    private static boolean isNeeded(PendingRecord pending, SwarmView view) {
        return view.get(CertificateStatus.TYPE, pending.host())
                .flatMap(CertificateStatus::order)
                .isPresent();
    }

    private void remove(Swarm swarm, SwarmView view, Resource<PendingRecord> stored) throws InterruptedException {
        try {
            challenges.remove(stored.value(), view);
        } catch (IOException e) {
            boolean last = stored.value().createdAt().plus(MAX_AGE).isBefore(swarm.now());
            LOG.warn("{}; {}", Texts.line(e.getMessage()), last ? "remove the record yourself" : "trying again later");
            if (!last) {
                nextAttempts.put(stored.name(), swarm.now().plus(RETRY_DELAY));
                return;
            }
        }
        swarm.update(tx -> tx.delete(PendingRecord.TYPE, stored.name()));
    }
}
