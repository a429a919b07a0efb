package org.skep.command.support;

import org.skep.api.SkepException;
import org.skep.api.command.Session;

/** Asks the user to confirm a destructive operation. */
public record Confirmation(Session session) {

    /**
     * Prints a warning and a prompt, and returns whether the user entered {@code y}.
     *
     * @param warning describes what the operation will do
     */
    public boolean confirm(String warning) throws InterruptedException {
        session.err().println("WARNING! " + warning);
        session.err().flush();
        String answer = session.ask("Are you sure you want to continue? [y/N] ");
        return answer.strip().equalsIgnoreCase("y");
    }

    /** Asks a user at the prompt. A script continues without a question. */
    public void requireAtPrompt(String warning) throws InterruptedException {
        if (session.atPrompt() && !confirm(warning)) {
            throw SkepException.user("NOT_CONFIRMED", "the command was not confirmed, and changed nothing", "");
        }
    }
}
