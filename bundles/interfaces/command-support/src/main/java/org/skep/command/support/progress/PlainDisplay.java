package org.skep.command.support.progress;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Shows progress on output that cannot be redrawn: prints a progress line again whenever its text changes. */
final class PlainDisplay implements ProgressDisplay {

    private final PrintStream out;
    private final Map<String, String> lastTextById = new HashMap<>();

    PlainDisplay(PrintStream out) {
        this.out = out;
    }

    @Override
    public void show(List<ProgressLine> lines) {
        for (ProgressLine line : lines) {
            if (!line.plainText().isEmpty()
                    && !line.plainText().equals(lastTextById.put(line.id(), line.plainText()))) {
                out.println(line.plainText());
            }
        }
        out.flush();
    }
}
