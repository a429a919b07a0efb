package org.skep.client;

import java.io.BufferedReader;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.jline.utils.Signals;
import org.skep.api.util.ChildProcess;

/**
 * Controls the user's terminal through {@code stty}, which avoids loading a native library. The start script restores
 * the terminal even if this process is killed.
 */
final class LocalTerminal {

    private static final Size DEFAULT_SIZE = new Size(80, 24);

    record Size(int columns, int rows) {}

    private LocalTerminal() {}

    /**
     * Returns the terminal if the start script found one on standard input, output and error. The script for Windows
     * cannot check that, and leaves the property unset.
     */
    static Optional<LocalTerminal> detect() {
        String found = System.getProperty("skep.terminal");
        return (found == null
                        ? Stream.ofNullable(System.console()).anyMatch(Console::isTerminal)
                        : found.equals("true"))
                ? Optional.of(new LocalTerminal())
                : Optional.empty();
    }

    String type() {
        String term = System.getenv("TERM");
        return term == null || term.isEmpty() ? "dumb" : term;
    }

    /** Switches to raw mode, in which every key is sent immediately. Reads time out after 0.1 s. */
    void enterRawMode() {
        stty("raw", "-echo", "min", "0", "time", "1");
    }

    /** Returns the keyboard input, for use after {@link #enterRawMode}. */
    InputStream keys() {
        return new KeyInputStream(new FileInputStream(FileDescriptor.in));
    }

    /** Polls instead of blocking: on exit, the JVM waits up to 0.3 s for a thread that is blocked in a read. */
    private static final class KeyInputStream extends FilterInputStream {

        KeyInputStream(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            // A read that times out in raw mode looks like the end of the input, so read again.
            while (count < 0) {
                count = in.read(bytes, offset, length);
            }
            return count;
        }
    }

    Size size() {
        String[] words = stty("size").split(" ");
        if (words.length != 2 || words[0].equals("0") || words[1].equals("0")) {
            return DEFAULT_SIZE;
        }
        return new Size(Integer.parseInt(words[1]), Integer.parseInt(words[0]));
    }

    void onResize(Runnable action) {
        Signals.register("WINCH", action);
    }

    private static String stty(String... words) {
        String[] command = new String[words.length + 1];
        command[0] = "stty";
        System.arraycopy(words, 0, command, 1, words.length);
        try {
            Process process = ChildProcess.start(new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD));
            try (BufferedReader out =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.US_ASCII))) {
                String line = out.readLine();
                process.waitFor();
                return line == null ? "" : line;
            }
        } catch (IOException e) {
            throw ClientException.failed("cannot run stty: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
