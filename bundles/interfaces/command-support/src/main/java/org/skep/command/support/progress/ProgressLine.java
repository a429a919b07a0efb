package org.skep.command.support.progress;

/**
 * One line of a progress display.
 *
 * @param id identifies the line while its text changes
 * @param text the text for a terminal
 * @param plainText the text for output that cannot be redrawn; printed whenever this text changes, unless the text is
 *     empty
 */
public record ProgressLine(String id, String text, String plainText) {

    /** Creates a line that reads {@code id: text}, both on a terminal and in plain output. */
    public static ProgressLine of(String id, String text) {
        return new ProgressLine(id, id + ": " + text, id + ": " + text);
    }
}
