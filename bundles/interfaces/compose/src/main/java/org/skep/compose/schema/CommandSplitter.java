package org.skep.compose.schema;

import java.util.ArrayList;
import java.util.List;
import org.skep.compose.Dialect;
import org.skep.protocol.value.ValueException;

/**
 * Splits a command into words as Docker Compose does. For a stack, shell operators and command substitutions are ordinary
 * characters, as in {@code docker stack}.
 */
final class CommandSplitter {

    private static final String SPACES = " \t\r\n";
    private static final String OPERATORS = ";&|<>";

    private final String text;
    private final boolean composeDialect;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;
    private int index;

    private CommandSplitter(String text, Dialect dialect) {
        this.text = text;
        this.composeDialect = dialect == Dialect.COMPOSE;
    }

    /** @throws ValueException if a quote or a command substitution is not closed */
    static List<String> split(String text, Dialect dialect, ValuePath where) {
        return new CommandSplitter(text, dialect).readWords(where);
    }

    private List<String> readWords(ValuePath where) {
        while (index < text.length()) {
            char c = text.charAt(index++);
            if (SPACES.indexOf(c) >= 0) {
                endWord();
            } else if (composeDialect && OPERATORS.indexOf(c) >= 0) {
                // Drop the file descriptor in 2>FILE: the number is part of the redirection, not an argument.
                if (c == '>' && !word.isEmpty() && word.chars().allMatch(digit -> digit >= '0' && digit <= '9')) {
                    inWord = false;
                }
                where.warn("the command ends before '" + c + "', because no shell runs it: use sh -c '...'");
                break;
            } else {
                inWord = true;
                readPart(c);
            }
        }
        endWord();
        return words;
    }

    private void readPart(char first) {
        if (first == '"' || first == '\'') {
            readQuoted(first);
        } else if (composeDialect && first == '`') {
            readSubstitution(first, '`');
        } else if (composeDialect && first == '(' && !word.isEmpty() && word.charAt(word.length() - 1) == '$') {
            readSubstitution(first, ')');
        } else {
            word.append(first == '\\' ? readEscaped() : first);
        }
    }

    private void readQuoted(char quote) {
        while (index < text.length()) {
            char c = text.charAt(index++);
            if (c == quote) {
                return;
            }
            word.append(c == '\\' && quote == '"' ? readEscaped() : c);
        }
        throw new ValueException(text, "a command", "a quote is not closed");
    }

    /**
     * Copies a command substitution into the current word unchanged, including its quotes and backslashes. The
     * substitution is never executed.
     */
    private void readSubstitution(char open, char close) {
        word.append(open);
        while (index < text.length()) {
            char c = text.charAt(index++);
            word.append(c);
            if (c == close) {
                return;
            }
            if (c == '\\' && index < text.length()) {
                word.append(text.charAt(index++));
            }
        }
        throw new ValueException(text, "a command", "a " + open + " is not closed");
    }

    private char readEscaped() {
        char c = index < text.length() ? text.charAt(index++) : '\\';
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            default -> c;
        };
    }

    private void endWord() {
        if (inWord) {
            words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
    }
}
