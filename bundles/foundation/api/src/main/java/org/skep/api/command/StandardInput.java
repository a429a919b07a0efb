package org.skep.api.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the standard input of a command or a mixin. The kind decides how the shell treats a variable that the shell
 * has not replaced in that input. The default is {@code SECRET} for a command with a {@link Secret} argument, and
 * otherwise {@code TEXT}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface StandardInput {

    /** The kind of the input. */
    Kind value();

    /** The kinds of input. */
    enum Kind {
        /** A secret, a password or a key. An evident variable is an error, and other such text gets a warning. */
        SECRET,
        /** Other text. The variable gets a warning. */
        TEXT,
        /** Text with its own variables, such as a batch file. */
        SCRIPT,
        /** A Compose file. The shell quotes the values that it inserts into a here-document. */
        COMPOSE
    }
}
