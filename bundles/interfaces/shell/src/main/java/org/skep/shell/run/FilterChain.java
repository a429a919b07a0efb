package org.skep.shell.run;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.skep.shell.filter.PipeFilter;

/** A chain of pipe filters that is fed through a stream. */
final class FilterChain {

    /** Longer lines are split. */
    private static final int MAX_LINE_LENGTH = 1 << 20;

    private final List<Stage> stages;
    private final PrintStream input;
    private volatile Runnable onSatisfied = () -> {};

    /** @param output receives the output of the last filter */
    FilterChain(List<PipeFilter> filters, Consumer<String> output) {
        Stage[] chain = new Stage[filters.size()];
        for (int i = chain.length - 1; i >= 0; i--) {
            Consumer<String> next = i == chain.length - 1 ? output : chain[i + 1];
            chain[i] = new Stage(filters.get(i));
            filters.get(i).start(next);
        }
        stages = List.of(chain);
        input = new PrintStream(new LineSplitter(), false, StandardCharsets.UTF_8);
    }

    /** Returns the stream that feeds the first filter. */
    PrintStream input() {
        return input;
    }

    /**
     * Sets an action that the writing thread runs when a filter needs no more input, as after the last line of
     * {@code head}.
     */
    void onSatisfied(Runnable action) {
        onSatisfied = action;
    }

    boolean isSatisfied() {
        return stages.stream().anyMatch(stage -> stage.satisfied);
    }

    /** @return the exit status of the last filter, as in every shell */
    int end() {
        input.close();
        int status = 0;
        for (Stage stage : stages) {
            status = stage.filter.end();
        }
        return status;
    }

    void acceptLine(String line) {
        stages.get(0).accept(line);
        if (isSatisfied()) {
            onSatisfied.run();
        }
    }

    private static final class Stage implements Consumer<String> {

        private final PipeFilter filter;
        private volatile boolean satisfied;

        Stage(PipeFilter filter) {
            this.filter = filter;
        }

        @Override
        public void accept(String line) {
            satisfied = satisfied || !filter.accept(line);
        }
    }

    private final class LineSplitter extends OutputStream {

        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        @Override
        public void write(int b) {
            if (b == '\n') {
                emitLine();
            } else {
                line.write(b);
                if (line.size() >= MAX_LINE_LENGTH) {
                    emitLine();
                }
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int i = offset; i < offset + length; i++) {
                write(bytes[i]);
            }
        }

        @Override
        public void close() {
            if (line.size() > 0) {
                emitLine();
            }
        }

        private void emitLine() {
            String text = line.toString(StandardCharsets.UTF_8);
            line.reset();
            FilterChain.this.acceptLine(text.endsWith("\r") ? text.substring(0, text.length() - 1) : text);
        }
    }
}
