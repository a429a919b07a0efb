package org.skep.command.support.progress;

import java.io.PrintStream;
import java.util.List;
import org.skep.api.command.Session;

/** Redraws progress lines in place on a terminal. */
final class TerminalDisplay implements ProgressDisplay {

    private static final String ERASE_LINE = "\u001b[2K";
    private static final String ERASE_BELOW = "\u001b[J";

    private final PrintStream out;
    private final Session.Screen screen;
    private int drawnLines;

    TerminalDisplay(PrintStream out, Session.Screen screen) {
        this.out = out;
        this.screen = screen;
    }

    @Override
    public void show(List<ProgressLine> lines) {
        StringBuilder frame = new StringBuilder();
        if (drawnLines > 0) {
            // Move the cursor up to the first line of the previous frame.
            frame.append("\u001b[").append(drawnLines).append('A');
        }
        // Clip to the screen, because wrapped or scrolled lines cannot be redrawn.
        List<ProgressLine> visible = lines.subList(0, Math.min(lines.size(), Math.max(1, screen.height() - 1)));
        for (ProgressLine line : visible) {
            String text = line.text();
            int width = Math.max(1, screen.width() - 1);
            frame.append('\r')
                    .append(ERASE_LINE)
                    .append(text, 0, Math.min(text.length(), width))
                    .append('\n');
        }
        frame.append(ERASE_BELOW);
        drawnLines = visible.size();
        out.print(frame);
        out.flush();
    }
}
