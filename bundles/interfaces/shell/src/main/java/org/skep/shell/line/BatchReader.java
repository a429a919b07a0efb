package org.skep.shell.line;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.skep.api.util.RequestMemory;

/** Reads the commands of a batch file, each with its continuation lines and here-documents. */
public final class BatchReader {

    /** The lines of a command, its text, and its parsed form. */
    private static final int BYTES_PER_CHARACTER = 12;

    private final LineInput lines;
    private int longestCommand;
    private int lineNumber;
    private int commandLength;

    /** @param line the number of the command's first line */
    public record Command(String text, int line) {

        /** Whether the next lines may be an unsupported block, and so must not run. */
        public boolean mayStartBlock() {
            ShellLine parsed = ShellLine.parseLenient(text);
            return parsed.pipelines().stream()
                    .flatMap(pipeline -> pipeline.stages().stream())
                    .anyMatch(words -> UnsupportedSyntax.mayStartBlock(
                            words.stream().map(parsed::raw).toList()));
        }
    }

    public BatchReader(InputStream in) {
        lines = new LineInput(in);
    }

    /** Returns the number of the last line that was read. */
    public int lineNumber() {
        return lineNumber;
    }

    /** Returns empty at the end of the file. A command that the end of the file cuts short has a syntax error. */
    public Optional<Command> next() throws IOException {
        int start = lineNumber + 1;
        commandLength = 0;
        try {
            return nextLine(start)
                    .map(first -> new Command(
                            ShellLexer.readCommand(first, () -> nextLine(start)).text(), start));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Optional<String> nextLine(int start) {
        lineNumber++;
        try {
            Optional<String> line = Optional.ofNullable(lines.nextCommand());
            commandLength += line.orElse("").length() + 1;
            if (commandLength > HereDocument.MAX_LENGTH + 1) {
                throw ShellLine.syntaxError(
                        "the command or the here-document of line " + start + " is too long",
                        "at most " + HereDocument.MAX_LENGTH + " characters are accepted");
            }
            if (commandLength > longestCommand) {
                RequestMemory.current().reserve((long) BYTES_PER_CHARACTER * (commandLength - longestCommand));
                longestCommand = commandLength;
            }
            return line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
