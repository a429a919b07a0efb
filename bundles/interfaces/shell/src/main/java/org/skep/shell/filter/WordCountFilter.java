package org.skep.shell.filter;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ... | wc}. */
@Command(name = "wc", description = "Count lines, words and bytes")
public final class WordCountFilter implements PipeFilter {

    @Option(names = "-l", description = "Print the line count")
    private boolean printLines;

    @Option(names = "-w", description = "Print the word count")
    private boolean printWords;

    @Option(names = "-c", description = "Print the byte count")
    private boolean printBytes;

    @Option(names = "-m", description = "Print the character count")
    private boolean printCharacters;

    private Consumer<String> next;
    private long lines;
    private long words;
    private long bytes;
    private long characters;

    @Override
    public void start(Consumer<String> target) {
        next = target;
    }

    @Override
    public boolean accept(String line) {
        lines++;
        words += new StringTokenizer(line).countTokens();
        bytes += line.getBytes(StandardCharsets.UTF_8).length + 1L;
        characters += line.codePointCount(0, line.length()) + 1L;
        return true;
    }

    @Override
    public int end() {
        boolean useDefaults = !(printLines || printWords || printBytes || printCharacters);
        List<String> counts = new ArrayList<>();
        if (useDefaults || printLines) {
            counts.add(Long.toString(lines));
        }
        if (useDefaults || printWords) {
            counts.add(Long.toString(words));
        }
        if (useDefaults || printBytes) {
            counts.add(Long.toString(bytes));
        }
        if (printCharacters) {
            counts.add(Long.toString(characters));
        }
        next.accept(String.join(" ", counts));
        return 0;
    }
}
