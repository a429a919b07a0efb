package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.AlertSettings;
import org.skep.alerts.channel.HttpSender;
import org.skep.api.alert.Delivery;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests the heartbeat URL every minute, so that an external monitor can detect a swarm without a leader. */
@Component(service = Controller.class)
public final class HeartbeatController implements Controller {

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatController.class);

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final HttpSender http;
    private Delivery lastResult = new Delivery.Sent();
    private Instant lastRequest = Instant.EPOCH;

    @Activate
    public HeartbeatController(@Reference HttpSender http) {
        this.http = http;
    }

    @Override
    public String name() {
        return "heartbeat";
    }

    /** The heartbeat of a rehearsal would hide an outage of the original swarm. */
    @Override
    public Set<RestoreMode> pausedIn() {
        return Set.of(RestoreMode.REHEARSAL);
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        String url = swarm.localView().setting(AlertSettings.HEARTBEAT_URL);
        if (url.isEmpty()) {
            return Optional.empty();
        }
        Instant now = swarm.now();
        if (now.isBefore(lastRequest) || !now.isBefore(lastRequest.plus(INTERVAL))) {
            lastRequest = now;
            log(http.get(new SecretValue(url)));
        }
        return Optional.of(Duration.between(now, lastRequest.plus(INTERVAL)));
    }

    private void log(Delivery result) {
        if (result.equals(lastResult)) {
            return;
        }
        lastResult = result;
        switch (result) {
            case Delivery.Failed failed -> LOG.warn("Cannot send the heartbeat: {}", failed.reason());
            case Delivery.Rejected rejected -> LOG.warn("Cannot send the heartbeat: {}", rejected.reason());
            case Delivery.Gone gone -> LOG.warn("Cannot send the heartbeat: {}", gone.reason());
            case Delivery.Sent _ -> LOG.info("The heartbeat is sent again");
        }
    }
}
