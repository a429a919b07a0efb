package org.skep.shell.render;

import java.io.PrintStream;
import org.jline.utils.AttributedString;
import org.skep.api.command.Session.Screen;

/** Replaces the contents of the screen. */
public final class ScreenPainter {

    private ScreenPainter() {}

    /** @param text the new contents, truncated to the size of the screen */
    public static void show(String text, Screen screen, PrintStream out) {
        StringBuilder frame = new StringBuilder("\u001b[H\u001b[2J");
        text.lines()
                .limit(Math.max(1, screen.height() - 1))
                .forEach(row -> frame.append(truncate(row, screen.width())).append('\n'));
        out.print(frame);
        out.flush();
    }

    private static String truncate(String text, int width) {
        AttributedString styled = AttributedString.fromAnsi(text);
        return styled.columnLength() <= width
                ? text
                : styled.columnSubSequence(0, Math.max(0, width)).toAnsi();
    }
}
