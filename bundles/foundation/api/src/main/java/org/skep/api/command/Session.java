package org.skep.api.command;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.Optional;
import org.skep.api.file.FileContent;

/** The context in which a command runs: the user, the standard streams and the terminal. */
public interface Session {

    String user();

    Role role();

    /** Returns the client's address, such as {@code 10.0.0.7:51234}. */
    String origin();

    /** Returns the command's standard input, which is empty unless data is piped or sent to it. */
    InputStream in();

    /** Returns standard output, for output such as logs that must appear before {@link ShellCommand#run} returns. */
    PrintStream out();

    /** Returns standard error, for warnings and progress that must not mix with the result. */
    PrintStream err();

    /**
     * Returns the terminal that {@link #out} writes to. Empty for pipes, batch mode and SSH exec channels without a
     * terminal.
     */
    Optional<Screen> screen();

    /** Returns an environment variable that the client sent, such as {@code LANG} or {@code NO_COLOR}. */
    Optional<String> environment(String name);

    /** Returns all environment variables that the client sent. {@code skep -H} sends only those that the user named. */
    default Map<String, String> environment() {
        return Map.of();
    }

    /**
     * Reads a file argument. {@code -} means standard input, which a user at a terminal ends with Ctrl-D. With
     * {@code skep -H}, any other name is a file on the user's machine. Otherwise it is a file on the daemon's host,
     * which only admins may read. Relative paths are resolved against the client's working directory.
     *
     * @param limit the maximum size in bytes
     * @throws org.skep.api.SkepException if the file cannot be read or is too large, or if the user's role does not
     *     allow reading files
     */
    byte[] read(String file, int limit);

    /** Like {@link #read}, but a terminal does not show the input. */
    default byte[] readHidden(String file, int limit) {
        return read(file, limit);
    }

    /** Like {@link #read}, but returns a stream, for files that are too large for memory. */
    default InputStream open(String file) {
        throw new UnsupportedOperationException("this session cannot open files");
    }

    /**
     * Creates a file that only its owner can read. The name is resolved as in {@link #read}, and {@code -}
     * means standard output.
     *
     * @throws org.skep.api.SkepException if the file exists, cannot be written, or the user's role does not allow it;
     *     no partial file remains
     */
    default void write(String file, byte[] content) {
        throw new UnsupportedOperationException("this session cannot write files");
    }

    /** Like {@link #write(String, byte[])}, for content that is too large for memory. */
    default void write(String file, FileContent content) {
        write(file, content.toByteArray());
    }

    /**
     * Whether the session is interactive, that is, the user types at a terminal. A command can then ask for hidden
     * input twice, because a typo may go unnoticed.
     */
    default boolean typed() {
        return screen().isPresent();
    }

    /** Whether the user has typed this command at the {@code swarm>} prompt. No script can depend on such a command. */
    default boolean atPrompt() {
        return typed();
    }

    /**
     * Prompts for a secret, such as a token, without echoing it. Without a terminal, reads the next line of standard
     * input.
     *
     * @param question the prompt, such as {@code Enter unlock key: }; printed only at a terminal
     * @throws org.skep.api.SkepException {@code NO_INPUT} if there is no input
     * @throws InterruptedException if the user presses Ctrl-C
     */
    String secret(String question) throws InterruptedException;

    /**
     * Like {@link #secret}, for input that may be visible, such as a name. The prompt is always printed, and the answer
     * may be empty.
     */
    default String ask(String question) throws InterruptedException {
        return secret(question);
    }

    /**
     * Adds an event to the audit log, in addition to the entry for the command itself.
     *
     * @param event the event name, such as {@code exec-start}
     */
    void audit(String event, Map<String, Object> details);

    /** A terminal. Its size changes when the user resizes the window. */
    interface Screen {

        int width();

        int height();

        boolean colour();

        /**
         * Switches the terminal to raw mode for a remote program. Every key, including Ctrl-C, is passed on immediately
         * and is not echoed. Output is not processed.
         *
         * @param resized called when the window size changes; must not block
         */
        Keys raw(Runnable resized);
    }

    /** Keyboard input in raw mode. Closing it restores the terminal's previous mode. */
    interface Keys extends AutoCloseable {

        /** Returns the input stream, which ends when the user disconnects. A blocked read can be interrupted. */
        InputStream in();

        @Override
        void close();
    }
}
