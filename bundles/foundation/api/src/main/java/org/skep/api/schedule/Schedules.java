package org.skep.api.schedule;

import org.osgi.annotation.versioning.ProviderType;

/** Parses cron expressions. Skep registers this service on every node. */
@ProviderType
public interface Schedules {

    /**
     * Parses an expression with five fields, or a nickname such as {@code @daily}.
     *
     * @param timezone a name such as {@code Europe/Berlin}; empty for UTC
     * @throws org.skep.api.SkepException {@code INVALID_ARGUMENT} if an argument is invalid or the expression is never
     *     due
     */
    Schedule parse(String expression, String timezone);
}
