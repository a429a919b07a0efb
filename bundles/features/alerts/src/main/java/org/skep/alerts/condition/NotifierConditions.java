package org.skep.alerts.condition;

import java.time.Duration;
import java.util.Optional;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.NotifierStatus;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;

/** Finds the notifiers that do not deliver their messages. */
public final class NotifierConditions {

    private static final String FAILING = "notifier-failing";

    /** Long enough for the restart of a receiver and the following attempt. */
    private static final Duration DELAY = Duration.ofMinutes(2);

    private NotifierConditions() {}

    static void check(NotifierStatus notifier, ConditionList conditions) {
        if (!notifier.error().isEmpty()) {
            Optional<String> stack = Optional.of(notifier.stack()).filter(name -> !name.isEmpty());
            String summary = "Notifier " + notifier.name() + " does not deliver all alerts: " + notifier.error();
            conditions.add(new Condition(FAILING, notifier.name(), stack, Severity.WARNING, summary, DELAY));
        }
    }

    /** Whether the condition reports the failure of this notifier. */
    public static boolean isAbout(Condition condition, Notifier notifier) {
        return condition.type().equals(FAILING) && condition.subject().equals(notifier.name());
    }
}
