package org.skep.shell.line;

/**
 * One word of a line, without its quotes.
 *
 * @param start the offset of the word's first character in the line
 * @param end the offset after the word's last character
 * @param literal whether the word was written without quotes, escapes and variables
 */
public record ShellWord(String text, int start, int end, boolean literal) {

    public ShellWord(String text, int start, int end) {
        this(text, start, end, end - start == text.length());
    }
}
