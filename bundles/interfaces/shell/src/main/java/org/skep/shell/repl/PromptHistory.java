package org.skep.shell.repl;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jline.reader.LineReader;
import org.jline.reader.impl.history.DefaultHistory;
import org.skep.api.text.Secrecy;
import org.skep.shell.line.ShellLine;

/** Keeps the typed lines of one connection in memory, and stores only their recorded text in the history file. */
final class PromptHistory extends DefaultHistory {

    private final DefaultHistory stored = new DefaultHistory();
    private final UnaryOperator<String> recorder;

    PromptHistory(UnaryOperator<String> recorder) {
        this.recorder = recorder;
    }

    /** Whether the line has the placeholder for a value that the history has omitted. */
    static boolean lacksValue(String text) {
        ShellLine line = ShellLine.parseLenient(text);
        return line.pipelines().stream()
                .flatMap(pipeline -> pipeline.stages().stream())
                .flatMap(List::stream)
                .map(line::raw)
                .anyMatch(word -> word.equals(Secrecy.STARS) || word.endsWith("=" + Secrecy.STARS));
    }

    @Override
    public void attach(LineReader reader) {
        stored.attach(reader);
        super.attach(reader);
    }

    @Override
    public void load() {
        stored.forEach(entry -> internalAdd(entry.time(), entry.line()));
    }

    @Override
    public void save() throws IOException {
        stored.save();
    }

    @Override
    public void add(Instant time, String line) {
        super.add(time, line);
        String recorded = line.startsWith(" ") ? "" : recorder.apply(line);
        // A line without a known command has nothing to recall.
        if (!recorded.isEmpty() && !recorded.startsWith(Secrecy.STARS + " #")) {
            stored.add(time, recorded);
        }
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        stored.forEach(entry -> lines.add(entry.line()));
        return lines;
    }
}
