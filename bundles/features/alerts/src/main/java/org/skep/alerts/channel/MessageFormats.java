package org.skep.alerts.channel;

import java.util.HexFormat;
import org.skep.alerts.state.Alert;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Notification;

/** The text that the channels share. */
final class MessageFormats {

    private MessageFormats() {}

    /** Returns a line such as {@code CRITICAL: node-down/host2}. */
    static String title(Notification notification) {
        Condition condition = notification.condition();
        String prefix =
                notification.resolved() ? "RESOLVED" : condition.severity().name();
        return prefix + ": " + Alert.nameOf(condition);
    }

    static String body(Notification notification) {
        String summary = notification.condition().summary();
        return notification.resolved() ? "The problem was: " + summary : summary;
    }

    /** Returns the text as a JSON string, with its quotes. */
    static String json(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c == '\n') {
                json.append("\\n");
            } else if (c < ' ') {
                json.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
            } else {
                json.append(c);
            }
        }
        return json.append('"').toString();
    }
}
