package org.skep.api.command;

import java.util.List;

/**
 * Adds text to the banner and the status line of the interactive shell. Register an implementation as a service. Each
 * open prompt calls the methods every few seconds, with the permissions of its user, so they must read only memory.
 */
public interface StatusSource {

    /** Whether users who are limited to stacks may see the text. */
    default boolean stackScoped() {
        return false;
    }

    /** Returns the lines for the banner, which a user sees after the login. */
    default List<String> banner() {
        return List.of();
    }

    /** Returns a short phrase, such as {@code 2 alerts are firing}, for each condition that the user must notice. */
    List<String> warnings();
}
