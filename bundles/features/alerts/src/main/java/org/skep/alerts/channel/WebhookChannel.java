package org.skep.alerts.channel;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.Alert;
import org.skep.alerts.text.Texts;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.NotificationChannel;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.SecretValue;

/** Sends JSON that is signed as Standard Webhooks 1.0 specifies. */
@Component(service = NotificationChannel.class)
public final class WebhookChannel implements NotificationChannel {

    private static final String KEY_PREFIX = "whsec_";
    private static final int MIN_KEY_BYTES = 24;
    private static final String ALGORITHM = "HmacSHA256";

    private final HttpSender http;

    @Activate
    public WebhookChannel(@Reference HttpSender http) {
        this.http = http;
    }

    @Override
    public String type() {
        return "webhook";
    }

    @Override
    public void validate(SecretValue url, Optional<SecretValue> key) {
        HttpSender.parseUrl(url);
        key.ifPresent(WebhookChannel::decodeKey);
    }

    @Override
    public Delivery send(SecretValue url, Optional<SecretValue> key, Notification notification)
            throws InterruptedException {
        String body = body(notification);
        // The time of this attempt, because receivers reject old timestamps as replays.
        String timestamp = Long.toString(Instant.now().getEpochSecond());
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "application/json");
        headers.put("webhook-id", notification.id());
        headers.put("webhook-timestamp", timestamp);
        if (key.isPresent()) {
            headers.put("webhook-signature", sign(key.get(), notification.id() + "." + timestamp + "." + body));
        }
        return http.post(url, headers, body);
    }

    private static String body(Notification notification) {
        Condition condition = notification.condition();
        String data = String.join(
                ",",
                field("name", Alert.nameOf(condition)),
                field("condition", condition.type()),
                field("subject", condition.subject()),
                field("stack", condition.stack().orElse("")),
                field("severity", Texts.severity(condition)),
                field("summary", condition.summary()));
        String alertType = notification.resolved() ? "alert.resolved" : "alert.firing";
        String type = field("type", condition.severity() == Severity.INFO ? "notice" : alertType);
        String timestamp = field("timestamp", Texts.time(notification.time()));
        return "{" + type + "," + timestamp + ",\"data\":{" + data + "}}";
    }

    private static String field(String name, String value) {
        return MessageFormats.json(name) + ":" + MessageFormats.json(value);
    }

    private static String sign(SecretValue key, String content) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(decodeKey(key), ALGORITHM));
            byte[] signature = mac.doFinal(content.getBytes(StandardCharsets.UTF_8));
            return "v1," + Base64.getEncoder().encodeToString(signature);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot compute " + ALGORITHM, e);
        }
    }

    private static byte[] decodeKey(SecretValue key) {
        if (!key.reveal().startsWith(KEY_PREFIX)) {
            throw invalidKey();
        }
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(key.reveal().substring(KEY_PREFIX.length()));
        } catch (IllegalArgumentException e) {
            throw invalidKey();
        }
        if (bytes.length < MIN_KEY_BYTES) {
            throw invalidKey();
        }
        return bytes;
    }

    private static SkepException invalidKey() {
        return SkepException.user(
                "INVALID_ARGUMENT",
                "invalid --key: a signing key is " + KEY_PREFIX + " and at least " + MIN_KEY_BYTES + " bytes in base64",
                "create a key with: echo whsec_$(openssl rand -base64 32)");
    }
}
