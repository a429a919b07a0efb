package org.skep.shell.line;

import java.util.List;
import java.util.Optional;

/**
 * The operator of a here-document, such as {@code <<EOF}. The lines after the command, up to the delimiter, are the
 * command's standard input.
 *
 * @param literal whether the delimiter is quoted, so that the lines have no variables
 * @param stripsTabs whether the operator is {@code <<-}, which removes the tabs at the start of each line
 * @param start the offset of the operator in the text
 */
public record HereDocument(String delimiter, boolean literal, boolean stripsTabs, int start) {

    /** The maximum length of a command with its here-documents. */
    public static final int MAX_LENGTH = 4 << 20;

    /** Ignores spaces after the delimiter, because they are invisible. */
    public boolean endsAt(String line) {
        return unindent(line).stripTrailing().equals(delimiter);
    }

    String unindent(String line) {
        return stripsTabs ? line.replaceFirst("^\t+", "") : line;
    }

    /**
     * The lines of a here-document.
     *
     * @param start the offset of the first line in the text
     * @param end the offset of the delimiter's line
     * @param values the positions of the values of variables in the lines
     */
    public record Body(String text, int start, int end, Optional<Placeholder> unreplaced, List<Value> values) {}

    /** The offsets of a variable's value. */
    public record Value(int start, int end) {}
}
