package org.skep.shell.line;

import java.util.Optional;

/**
 * One word of a line, without its quotes.
 *
 * @param start the offset of the word's first character in the line
 * @param end the offset after the word's last character
 * @param literal whether the word was written without quotes, escapes and variables
 * @param unreplaced describes the first variable or command substitution that has stayed as text, outside single quotes
 */
public record ShellWord(String text, int start, int end, boolean literal, Optional<String> unreplaced) {

    public ShellWord(String text, int start, int end) {
        this(text, start, end, end - start == text.length(), Optional.empty());
    }
}
