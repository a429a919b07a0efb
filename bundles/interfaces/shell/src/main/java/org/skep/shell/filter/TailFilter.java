package org.skep.shell.filter;

import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.command.Recorded;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ... | tail}. */
@Command(name = "tail", description = "Print the last lines")
public final class TailFilter implements PipeFilter {

    @Recorded
    @Option(
            names = "-n",
            paramLabel = "[+]NUM",
            description = "Number of lines; with a leading +, print from line NUM to the end")
    private String count = "10";

    private final LineBuffer buffer = new LineBuffer();
    private Consumer<String> next;
    private boolean fromStart;
    private int number;
    private int seen;

    @Override
    public void start(Consumer<String> target) {
        next = target;
        fromStart = count.startsWith("+");
        try {
            number = Math.abs(Integer.parseInt(count));
        } catch (NumberFormatException e) {
            throw SkepException.user("NUMBER_INVALID", "'" + count + "' is not a number of lines", "");
        }
    }

    @Override
    public boolean accept(String line) {
        seen++;
        if (fromStart) {
            if (seen >= number) {
                next.accept(line);
            }
            return true;
        }
        buffer.add(line);
        if (buffer.count() > number) {
            buffer.removeFirst();
        }
        return true;
    }

    @Override
    public int end() {
        buffer.drainTo(next);
        return 0;
    }
}
