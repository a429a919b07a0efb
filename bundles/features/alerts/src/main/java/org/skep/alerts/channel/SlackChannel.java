package org.skep.alerts.channel;

import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.NotificationChannel;
import org.skep.api.swarm.SecretValue;

/** Posts to a Slack incoming webhook, or to a compatible endpoint. */
@Component(service = NotificationChannel.class)
public final class SlackChannel implements NotificationChannel {

    private static final String ZERO_WIDTH_SPACE = Character.toString(0x200B);

    private final HttpSender http;

    @Activate
    public SlackChannel(@Reference HttpSender http) {
        this.http = http;
    }

    @Override
    public String type() {
        return "slack";
    }

    @Override
    public void validate(SecretValue url, Optional<SecretValue> key) {
        HttpSender.parseUrl(url);
        if (key.isPresent()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "invalid --key: a slack notifier has no key", "omit the flag --key");
        }
    }

    @Override
    public Delivery send(SecretValue url, Optional<SecretValue> key, Notification notification)
            throws InterruptedException {
        String text = escape(MessageFormats.title(notification) + "\n" + MessageFormats.body(notification));
        String body = "{\"text\":" + MessageFormats.json(text) + ",\"mrkdwn\":false}";
        return http.post(url, Map.of("Content-Type", "application/json"), body);
    }

    /** Escapes links and mentions. Some compatible endpoints also treat a plain {@code @here} as a mention. */
    private static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replaceAll("@(?=everyone|here|channel|all)", "@" + ZERO_WIDTH_SPACE);
    }
}
