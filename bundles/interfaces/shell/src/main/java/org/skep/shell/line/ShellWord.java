package org.skep.shell.line;

import java.util.List;
import java.util.Optional;

/**
 * One word of a line, without its quotes.
 *
 * @param start the offset of the word's first character in the line
 * @param end the offset after the word's last character
 * @param literal whether the word was written without quotes, escapes and variables
 * @param values the positions of the values of variables in the word
 * @param bareVariable whether the word is one variable without quotes, optionally after dashes
 */
public record ShellWord(
        String text,
        int start,
        int end,
        boolean literal,
        Optional<Placeholder> unreplaced,
        List<HereDocument.Value> values,
        boolean bareVariable) {

    public ShellWord(String text, int start, int end) {
        this(text, start, end, end - start == text.length(), Optional.empty(), List.of(), false);
    }
}
