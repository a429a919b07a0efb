package org.skep.alerts.state;

import java.util.List;
import java.util.Map;
import org.skep.api.swarm.SwarmView;

/**
 * A notifier, as it is displayed.
 *
 * @param queued the number of messages that wait for delivery
 * @param error why the notifier is disabled, a queued message failed, or a message was discarded; otherwise empty
 */
public record NotifierStatus(String name, String type, String stack, String state, int queued, String error) {

    public static List<NotifierStatus> all(SwarmView view) {
        Map<String, List<OutboxEntry>> queues = OutboxEntry.queues(view);
        return Notifier.all(view).stream()
                .map(notifier -> of(view, notifier, queues.getOrDefault(notifier.id(), List.of())))
                .toList();
    }

    private static NotifierStatus of(SwarmView view, Notifier notifier, List<OutboxEntry> queue) {
        String error = notifier.disabledReason()
                .or(() -> queue.stream()
                        .map(OutboxEntry::lastError)
                        .filter(lastError -> !lastError.isEmpty())
                        .findFirst())
                .or(() -> view.get(DiscardedMessage.TYPE, notifier.id()).map(DiscardedMessage::describe))
                .orElse("");
        String state = !notifier.enabled() ? "Disabled" : error.isEmpty() ? "Ready" : "Failing";
        String stack = notifier.stack().orElse("");
        return new NotifierStatus(notifier.name(), notifier.type(), stack, state, queue.size(), error);
    }
}
