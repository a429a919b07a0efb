package org.skep.command.support.progress;

import java.util.List;
import org.skep.api.command.Session;

/** Shows the progress of an operation. */
public interface ProgressDisplay {

    /** A display that shows nothing, for {@code --quiet}. */
    ProgressDisplay NONE = lines -> {};

    /**
     * Returns a display that redraws lines on the session's terminal. Without a terminal, it prints to standard error,
     * so that progress does not mix with the result.
     */
    static ProgressDisplay forSession(Session session) {
        return session.screen()
                .<ProgressDisplay>map(screen -> new TerminalDisplay(session.out(), screen))
                .orElseGet(() -> new PlainDisplay(session.err()));
    }

    /** Replaces the lines that were shown before. */
    void show(List<ProgressLine> lines);
}
