package org.skep.alerts.channel;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.NotificationChannel;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.SecretValue;

/** Publishes plain text to an ntfy topic. The key is an access token. */
@Component(service = NotificationChannel.class)
public final class NtfyChannel implements NotificationChannel {

    private final HttpSender http;

    @Activate
    public NtfyChannel(@Reference HttpSender http) {
        this.http = http;
    }

    @Override
    public String type() {
        return "ntfy";
    }

    @Override
    public void validate(SecretValue url, Optional<SecretValue> key) {
        HttpSender.parseUrl(url);
        if (key.isPresent() && !key.get().reveal().matches("\\p{Graph}+")) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "invalid --key: an ntfy access token consists of visible ASCII characters",
                    "copy the token again");
        }
    }

    @Override
    public Delivery send(SecretValue url, Optional<SecretValue> key, Notification notification)
            throws InterruptedException {
        boolean critical = notification.condition().severity() == Severity.CRITICAL;
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "text/plain; charset=utf-8");
        headers.put("Title", encodeHeader(MessageFormats.title(notification)));
        boolean good = notification.resolved() || notification.condition().severity() == Severity.INFO;
        headers.put("Priority", good ? "3" : critical ? "5" : "4");
        headers.put("Tags", good ? "white_check_mark" : critical ? "rotating_light" : "warning");
        key.ifPresent(token -> headers.put("Authorization", "Bearer " + token.reveal()));
        return http.post(url, headers, MessageFormats.body(notification));
    }

    /** Encodes text as in RFC 2047 if the text is not printable ASCII, or if ntfy would decode a part of the text. */
    private static String encodeHeader(String text) {
        if (text.matches("\\p{Print}*") && !text.contains("=?")) {
            return text;
        }
        return "=?UTF-8?B?" + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "?=";
    }
}
