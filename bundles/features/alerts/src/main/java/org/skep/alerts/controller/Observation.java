package org.skep.alerts.controller;

import java.util.Map;
import java.util.Set;
import org.skep.api.alert.Condition;

/**
 * The result of polling all condition sources.
 *
 * @param reports the conditions that hold, by alert name
 * @param unavailableSources the sources whose alerts must not change, because the source has no new result
 */
record Observation(Map<String, Report> reports, Set<String> unavailableSources) {

    /** A condition and the name of its source. */
    record Report(String source, Condition condition) {}
}
