package org.skep.shell.filter;

import java.util.function.Consumer;
import org.skep.api.command.Recorded;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ... | head}. */
@Command(name = "head", description = "Print the first lines")
public final class HeadFilter implements PipeFilter {

    @Recorded
    @Option(
            names = "-n",
            paramLabel = "NUM",
            description = "Number of lines; if negative, print all but the last NUM lines")
    private int count = 10;

    private final LineBuffer buffer = new LineBuffer();
    private Consumer<String> next;
    private int seen;

    @Override
    public void start(Consumer<String> target) {
        next = target;
    }

    @Override
    public boolean accept(String line) {
        if (count < 0) {
            buffer.add(line);
            if (buffer.count() > -count) {
                next.accept(buffer.removeFirst());
            }
            return true;
        }
        if (seen++ < count) {
            next.accept(line);
        }
        return seen < count;
    }

    @Override
    public int end() {
        return 0;
    }
}
