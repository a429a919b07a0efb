package org.skep.client.terminal;

import java.util.Optional;

/** Asks the user a question of the client's own, which the daemon cannot answer. */
public interface Prompter {

    /** Returns empty if there is no terminal, or if the user cancels. */
    Optional<String> ask(String question, boolean hidden);

    default boolean hasTerminal() {
        return true;
    }

    default boolean confirm(String question) {
        return ask(question + " [y/N] ", /* hidden= */ false)
                .filter(answer -> answer.strip().matches("(?i)y|yes"))
                .isPresent();
    }
}
