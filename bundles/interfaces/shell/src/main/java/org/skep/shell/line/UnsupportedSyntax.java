package org.skep.shell.line;

import java.util.List;
import java.util.regex.Pattern;

/** Rejects the syntax of other shells, so that no part of such a line runs. */
final class UnsupportedSyntax {

    private static final Pattern KEYWORD = Pattern.compile(
            "[{}!]|if|then|elif|else|fi|for|while|until|do|done|case|esac|function|\\[\\[?|[()].*", Pattern.DOTALL);
    private static final Pattern ASSIGNMENT = Pattern.compile("[A-Za-z_]\\w*=");

    private UnsupportedSyntax() {}

    /** Whether the lines after this command may be a block or a command substitution. */
    static boolean mayStartBlock(List<String> raw) {
        return KEYWORD.matcher(raw.get(0)).matches() || raw.getLast().matches(".*[({]");
    }

    /** @param raw the words of a command, including their quotes */
    static void check(List<String> raw) {
        String first = raw.get(0);
        if (KEYWORD.matcher(first).matches()) {
            throw ShellLine.syntaxError(
                    "'" + (first.startsWith("(") ? "(" : first)
                            + "' is not supported: the shell has no blocks, conditions or loops",
                    "use && and ||, or your system shell");
        }
        if (ASSIGNMENT.matcher(first).lookingAt()) {
            throw ShellLine.syntaxError("assignments are not supported", "pass --var NAME=VALUE to a batch file");
        }
        if (raw.stream().anyMatch(word -> word.startsWith("1>") || word.startsWith("2>"))) {
            throw ShellLine.syntaxError(
                    "'1>' or '2>' is not supported: the shell has no redirection", "quote it to use it literally");
        }
    }
}
