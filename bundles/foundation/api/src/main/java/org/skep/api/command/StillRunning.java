package org.skep.api.command;

/**
 * Signals that Ctrl-C detached the command from an operation that continues in the background. The shell prints the
 * message instead of "Interrupted".
 */
public final class StillRunning extends InterruptedException {

    private static final long serialVersionUID = 1L;

    public StillRunning(String message) {
        super(message);
    }

    /** Returns the message to print for a command that was interrupted. */
    public static String message(InterruptedException e) {
        return e instanceof StillRunning ? e.getMessage() : "Interrupted";
    }
}
