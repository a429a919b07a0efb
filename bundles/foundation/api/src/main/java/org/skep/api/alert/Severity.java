package org.skep.api.alert;

/** The urgency of a condition. */
public enum Severity {
    WARNING,
    CRITICAL,
    /** Not a problem, but news such as a successful release. */
    INFO
}
