package org.skep.shell.commands.stack;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Splits the output of a command into lines, and keeps the errors with which the command ends. */
final class CommandOutput extends OutputStream {

    private static final String ERROR_PREFIX = "Error: ";
    private static final int MAX_LINE_BYTES = 8192;
    private static final int MAX_ERRORS = 5;

    private final Consumer<String> sink;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final List<String> errors = new ArrayList<>();
    private String lastLine = "the command failed";

    CommandOutput(Consumer<String> sink) {
        this.sink = sink;
    }

    @Override
    public synchronized void write(int value) {
        if (value != '\n') {
            if (line.size() < MAX_LINE_BYTES) {
                line.write(value);
            }
            return;
        }
        lastLine = line.toString(StandardCharsets.UTF_8);
        line.reset();
        if (!lastLine.startsWith(ERROR_PREFIX)) {
            errors.clear();
        } else if (errors.size() < MAX_ERRORS) {
            errors.add(lastLine.substring(ERROR_PREFIX.length()));
        }
        sink.accept(lastLine);
    }

    synchronized String errors() {
        return errors.isEmpty() ? lastLine : String.join("; ", errors);
    }
}
