package org.skep.api.alert;

/** The urgency of a condition. */
public enum Severity {
    WARNING,
    CRITICAL
}
