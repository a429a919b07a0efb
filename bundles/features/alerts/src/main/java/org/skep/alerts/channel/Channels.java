package org.skep.alerts.channel;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.text.Texts;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.NotificationChannel;
import org.skep.api.text.Secrecy;

/** The notification channels that bundles have registered. Thread-safe. */
@Component(service = Channels.class)
public final class Channels {

    private static final int MAX_REASON_LENGTH = 200;

    private final List<NotificationChannel> registered = new CopyOnWriteArrayList<>();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addChannel(NotificationChannel channel) {
        registered.add(channel);
    }

    public void removeChannel(NotificationChannel channel) {
        registered.remove(channel);
    }

    public List<String> types() {
        return registered.stream()
                .map(NotificationChannel::type)
                .distinct()
                .sorted()
                .toList();
    }

    public Optional<NotificationChannel> find(String type) {
        return registered.stream()
                .filter(channel -> channel.type().equals(type))
                .findFirst();
    }

    /** Makes one attempt. A missing or broken channel is a failed attempt, and the reason contains no secret. */
    public Delivery send(Notifier notifier, Notification notification) throws InterruptedException {
        Optional<NotificationChannel> channel = find(notifier.type());
        if (channel.isEmpty()) {
            return new Delivery.Failed("no running plug-in provides the type " + notifier.type(), Duration.ZERO);
        }
        try {
            Delivery result = channel.get().send(notifier.url(), notifier.key(), notification);
            if (result instanceof Delivery.Failed failed) {
                return new Delivery.Failed(
                        redact(failed.reason(), notifier), Objects.requireNonNull(failed.retryAfter()));
            }
            if (result instanceof Delivery.Rejected rejected) {
                return new Delivery.Rejected(redact(rejected.reason(), notifier));
            }
            if (result instanceof Delivery.Gone gone) {
                return new Delivery.Gone(redact(gone.reason(), notifier));
            }
            return Objects.requireNonNull(result);
        } catch (RuntimeException | LinkageError e) {
            // The exception's message may contain a part of the URL.
            return new Delivery.Failed("the channel failed with " + e.getClass().getName(), Duration.ZERO);
        }
    }

    private static String redact(String reason, Notifier notifier) {
        String text = reason.replace(notifier.url().reveal(), Secrecy.STARS);
        if (notifier.key().isPresent()) {
            text = text.replace(notifier.key().get().reveal(), Secrecy.STARS);
        }
        String line = Texts.line(text, MAX_REASON_LENGTH);
        return line.isEmpty() ? "the channel reported no reason" : line;
    }
}
