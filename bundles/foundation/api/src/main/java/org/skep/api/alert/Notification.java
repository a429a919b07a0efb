package org.skep.api.alert;

import java.time.Instant;

/**
 * A message that an alert has started or is resolved.
 *
 * @param id the same for each attempt to deliver this message
 * @param time when the alert started or was resolved
 */
public record Notification(String id, Instant time, boolean resolved, Condition condition) {}
