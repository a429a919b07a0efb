package org.skep.command.support.task;

import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.service.Requesters;
import org.skep.control.Control;
import org.skep.control.TaskAccess;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.WindowSize;

/** Runs a command in a task for the user, and returns its exit status. */
public record TaskExecRunner(Control control, Session session) {

    /** The exit statuses that POSIX shells use. */
    private static final int NOT_EXECUTABLE = 126;

    private static final int NOT_FOUND = 127;

    /** @param start the exec request; this method adds the terminal size */
    public Outcome run(ExecStart.Builder start) throws InterruptedException {
        if (start.getTerminal()) {
            Session.Screen screen = session.screen()
                    .orElseThrow(() -> SkepException.user(
                            "NO_TERMINAL", "the input device is not a TTY", "omit -t, or use \"ssh -t\""));
            start.setSize(WindowSize.newBuilder().setWidth(screen.width()).setHeight(screen.height()));
        } else if (start.getInput() && session.screen().isPresent()) {
            throw SkepException.user(
                    "NO_TERMINAL", "-i without -t cannot read from a terminal", "add -t, or pipe the input");
        }
        try (ExecConsole console =
                new ExecConsole(session, start.getCommandList(), start.getInput(), start.getTerminal())) {
            try {
                // reach() sends the request to the task's node.
                int status = control.taskAccess().exec(start.build(), Requesters.of(session), console);
                console.setResult(status);
                return Outcome.exit(status);
            } catch (SkepException e) {
                console.setResult(e.code());
                return switch (e.code()) {
                    case TaskAccess.COMMAND_NOT_FOUND -> Outcome.exit(NOT_FOUND, e);
                    case TaskAccess.COMMAND_NOT_EXECUTABLE -> Outcome.exit(NOT_EXECUTABLE, e);
                    default -> throw e;
                };
            }
        }
    }
}
