package org.skep.api.alert;

import java.time.Duration;

/** The result of an attempt to send a notification. */
public sealed interface Delivery {

    /** The receiver accepted the notification. */
    record Sent() implements Delivery {}

    /**
     * The attempt failed, and is repeated after a back-off.
     *
     * @param retryAfter the shortest delay that the receiver requires, or zero
     */
    record Failed(String reason, Duration retryAfter) implements Delivery {}

    /** The receiver does not accept this notification. The notification is discarded after three attempts. */
    record Rejected(String reason) implements Delivery {}

    /** The receiver no longer exists, so the notifier is disabled. */
    record Gone(String reason) implements Delivery {}
}
