package org.skep.shell.line;

/**
 * One word of a line, without its quotes.
 *
 * @param start the offset of the word's first character in the line
 * @param end the offset after the word's last character
 */
public record ShellWord(String text, int start, int end) {}
