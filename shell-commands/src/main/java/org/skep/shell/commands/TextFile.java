package org.skep.shell.commands;

import java.util.List;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;

/** Reads text files that are named on the command line. */
public final class TextFile {

    private TextFile() {}

    /**
     * @throws SkepException as {@link Session#read} does, or {@code FILE_NOT_TEXT} with the number of the invalid line
     */
    public static List<String> lines(Session session, String file, int maxBytes) {
        return split(file, session.read(file, maxBytes));
    }

    /** Like {@link #lines}, for a password or a key, which a terminal must not show. */
    public static List<String> hiddenLines(Session session, String file, int maxBytes) {
        return split(file, session.readHidden(file, maxBytes));
    }

    private static List<String> split(String file, byte[] content) {
        try {
            return TextLines.of(content);
        } catch (TextException e) {
            throw SkepException.user("FILE_NOT_TEXT", errorPrefix(file, e.line()) + e.getMessage(), "");
        }
    }

    /** Returns the prefix for an error at a line of a file. */
    public static String errorPrefix(String file, int line) {
        return (file.equals("-") ? "" : file + ", ") + "line " + line + ": ";
    }
}
