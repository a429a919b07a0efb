package org.skep.alerts.testing;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.alerts.state.Alert;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.NotificationChannel;
import org.skep.api.swarm.SecretValue;

/** A channel of the type {@code fake} that records attempts, and returns a chosen result for each URL. */
public final class RecordingChannel implements NotificationChannel {

    public record Attempt(String url, Notification notification, boolean accepted) {}

    private final List<Attempt> attempts = new CopyOnWriteArrayList<>();
    private final Map<String, Function<Notification, Delivery>> results = new ConcurrentHashMap<>();

    @Override
    public String type() {
        return "fake";
    }

    @Override
    public Delivery send(SecretValue url, Optional<SecretValue> key, Notification notification) {
        Delivery result =
                results.getOrDefault(url.reveal(), any -> new Delivery.Sent()).apply(notification);
        attempts.add(new Attempt(url.reveal(), notification, result instanceof Delivery.Sent));
        return result;
    }

    public void respond(String url, Supplier<Delivery> result) {
        results.put(url, any -> result.get());
    }

    public void respondToEach(String url, Function<Notification, Delivery> result) {
        results.put(url, result);
    }

    public List<Attempt> attempts() {
        return List.copyOf(attempts);
    }

    /** Returns the accepted messages as lines such as {@code firing broken/web}. */
    public List<String> accepted(String url) {
        return attempts.stream()
                .filter(attempt -> attempt.accepted() && attempt.url().equals(url))
                .map(Attempt::notification)
                .map(sent -> (sent.resolved() ? "resolved " : "firing ") + Alert.nameOf(sent.condition()))
                .toList();
    }
}
