package org.skep.shell.line;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the commands of a batch file, each with its continuation lines and here-documents. */
public final class BatchReader {

    private static final Pattern BLOCK_START =
            Pattern.compile("\\s*+(?:if|for|while|until|case|function|[{(])(?:\\s|$)");
    private static final Pattern UNPARSED_OPERATOR = Pattern.compile("(?<!<)<<-? *+['\"\\\\]?[A-Za-z_]");

    private final LineInput lines;
    private int lineNumber;

    /** @param line the number of the command's first line */
    public record Command(String text, int line) {

        /** Whether the next lines may be an unsupported block or here-document, and so must not run. */
        public boolean mayStartBlock() {
            return BLOCK_START.matcher(text).lookingAt()
                    || UNPARSED_OPERATOR.matcher(text).find()
                            && ShellLine.parseLenient(text).documents().isEmpty();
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
        String first = nextLine();
        if (first == null) {
            return Optional.empty();
        }
        int start = lineNumber;
        StringBuilder text = new StringBuilder(first);
        while (ShellLine.isContinued(text.toString())) {
            String continuation = nextLine();
            if (continuation == null) {
                break;
            }
            text.append('\n').append(continuation);
        }
        // The lines of a here-document must not run as commands, even if their command has a syntax error.
        for (HereDocument document :
                ShellLine.parseLenient(text.toString()).documents().keySet()) {
            for (String line = nextLine(); line != null; line = document.endsAt(line) ? null : nextLine()) {
                if (text.append('\n').append(line).length() > HereDocument.MAX_LENGTH) {
                    throw ShellLine.syntaxError(
                            "the here-document of line " + start + " is too long",
                            "at most " + HereDocument.MAX_LENGTH + " characters are accepted");
                }
            }
        }
        return Optional.of(new Command(text.toString(), start));
    }

    private String nextLine() throws IOException {
        lineNumber++;
        return lines.nextCommand();
    }
}
