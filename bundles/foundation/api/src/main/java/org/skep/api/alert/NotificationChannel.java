package org.skep.api.alert;

import java.util.Optional;
import org.skep.api.swarm.SecretValue;

/** A type of notifier, such as {@code slack}. Register an implementation as a service. */
public interface NotificationChannel {

    /** Returns the value of {@code notifier create --type}. */
    String type();

    /**
     * Checks the arguments of {@code notifier create}. Errors must not contain the URL or the key.
     *
     * @throws org.skep.api.SkepException to reject the notifier
     */
    default void validate(SecretValue url, Optional<SecretValue> key) {}

    /**
     * Delivers a notification within 15 seconds. Delivery is at least once. Errors must not contain the URL or the key.
     * Calls for different notifiers can run at the same time.
     *
     * @param key the notifier's signing key or token
     */
    Delivery send(SecretValue url, Optional<SecretValue> key, Notification notification) throws InterruptedException;
}
