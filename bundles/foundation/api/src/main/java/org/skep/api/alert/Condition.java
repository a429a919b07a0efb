package org.skep.api.alert;

import java.time.Duration;
import java.util.Optional;

/**
 * A problem that holds now. The type and the subject identify the condition.
 *
 * @param type lower-case words with hyphens, such as {@code node-down}
 * @param subject the name of the affected object
 * @param stack the stack of the affected object, for notifiers that are limited to one stack
 * @param summary one line of plain text, without secrets
 * @param delay how long the condition must hold before an alert is sent
 */
public record Condition(
        String type, String subject, Optional<String> stack, Severity severity, String summary, Duration delay) {}
