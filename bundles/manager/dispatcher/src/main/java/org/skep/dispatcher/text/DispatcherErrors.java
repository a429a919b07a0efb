package org.skep.dispatcher.text;

/** The codes of the errors with which the dispatcher rejects a node's report. */
public final class DispatcherErrors {

    public static final String NOT_YOUR_TASK = "NOT_YOUR_TASK";
    public static final String INVALID_LINE = "INVALID_LINE";

    private DispatcherErrors() {}
}
