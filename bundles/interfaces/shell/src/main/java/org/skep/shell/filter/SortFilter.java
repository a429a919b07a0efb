package org.skep.shell.filter;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.command.Recorded;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ... | sort}. */
@Command(name = "sort", description = "Sort the lines")
public final class SortFilter implements PipeFilter {

    private static final Pattern WORD = Pattern.compile("\\s*\\S+\\s*");
    private static final Pattern NUMBER = Pattern.compile("\\s*(-?\\d+(?:\\.\\d+)?)");

    @Option(names = "-r", description = "Sort in reverse order")
    private boolean reverse;

    @Option(names = "-n", description = "Compare leading numbers")
    private boolean numeric;

    @Option(names = "-f", description = "Ignore case")
    private boolean ignoreCase;

    @Option(names = "-u", description = "Print equal lines once")
    private boolean unique;

    @Recorded
    @Option(names = "-k", paramLabel = "NUM", description = "Start the sort key at field NUM")
    private int keyField = 1;

    private final LineBuffer lines = new LineBuffer();
    private Consumer<String> next;

    @Override
    public void start(Consumer<String> target) {
        next = target;
    }

    @Override
    public boolean accept(String line) {
        lines.add(line);
        return true;
    }

    @Override
    public int end() {
        if (numeric) {
            print(SortFilter::leadingNumber, Comparator.naturalOrder());
        } else {
            print(Function.identity(), ignoreCase ? String.CASE_INSENSITIVE_ORDER : Comparator.naturalOrder());
        }
        return 0;
    }

    private <K> void print(Function<String, K> key, Comparator<K> order) {
        Comparator<Keyed<K>> byKey = Comparator.comparing(Keyed::key, reverse ? order.reversed() : order);
        Keyed<K> previous = null;
        for (Keyed<K> line : lines.stream()
                .map(text -> new Keyed<>(key.apply(keyText(text)), text))
                .sorted(byKey)
                .toList()) {
            if (!unique || previous == null || byKey.compare(previous, line) != 0) {
                next.accept(line.text());
            }
            previous = line;
        }
    }

    private String keyText(String line) {
        Matcher word = WORD.matcher(line);
        int keyStart = 0;
        for (int i = 1; i < keyField && keyStart < line.length(); i++) {
            keyStart = word.region(keyStart, line.length()).lookingAt() ? word.end() : line.length();
        }
        return line.substring(keyStart);
    }

    private static BigDecimal leadingNumber(String text) {
        Matcher matcher = NUMBER.matcher(text);
        return matcher.lookingAt() ? new BigDecimal(matcher.group(1)) : BigDecimal.ZERO;
    }

    /** A line with its sort key. */
    private record Keyed<K>(K key, String text) {}
}
