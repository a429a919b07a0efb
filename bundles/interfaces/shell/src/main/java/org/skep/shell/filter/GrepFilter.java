package org.skep.shell.filter;

import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.skep.api.SkepException;
import org.skep.api.command.Recorded;
import org.skep.api.text.Patience;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ... | grep PATTERN}. */
@Command(name = "grep", description = "Print the lines that match a regular expression")
public final class GrepFilter implements PipeFilter {

    @Option(names = "-i", description = "Ignore case")
    private boolean ignoreCase;

    @Option(names = "-v", description = "Print the lines that do not match")
    private boolean invert;

    @Option(names = "-E", description = "Use an extended regular expression: | ( ) { } + ? need no backslash")
    private boolean extended;

    @Option(names = "-F", description = "Treat the pattern as a fixed string")
    private boolean fixed;

    @Option(names = "-w", description = "Match whole words only")
    private boolean wholeWord;

    @Option(names = "-x", description = "Match whole lines only")
    private boolean wholeLine;

    @Option(names = "-c", description = "Print only the number of matching lines")
    private boolean countOnly;

    @Option(names = "-n", description = "Print line numbers")
    private boolean lineNumbers;

    @Option(names = "-q", description = "Print nothing, only set the exit status")
    private boolean quiet;

    @Option(names = "-o", description = "Print only the matching part of each line")
    private boolean onlyMatching;

    @Recorded
    @Option(names = "-m", paramLabel = "NUM", description = "Stop after NUM matching lines")
    private int maxMatches = Integer.MAX_VALUE;

    @Recorded
    @Option(names = "-A", paramLabel = "NUM", description = "Print NUM lines after each match")
    private int linesAfter;

    @Recorded
    @Option(names = "-B", paramLabel = "NUM", description = "Print NUM lines before each match")
    private int linesBefore;

    @Recorded
    @Option(names = "-C", paramLabel = "NUM", description = "Print NUM lines around each match")
    private int linesAround;

    @Parameters(paramLabel = "PATTERN", description = "POSIX regular expression")
    private String expression;

    private final LineBuffer precedingLines = new LineBuffer();
    private Consumer<String> next;
    private Pattern pattern;
    private int lineNumber;
    private int matches;
    private int remainingAfter;

    @Override
    public void start(Consumer<String> target) {
        next = target;
        linesAfter = Math.max(linesAfter, linesAround);
        linesBefore = Math.max(linesBefore, linesAround);
        String regex = fixed ? Pattern.quote(expression) : PosixExpression.toJava(expression, extended);
        if (wholeWord) {
            regex = "\\b(?:" + regex + ")\\b";
        }
        if (wholeLine) {
            regex = "^(?:" + regex + ")$";
        }
        try {
            pattern = Pattern.compile(regex, ignoreCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0);
        } catch (PatternSyntaxException e) {
            throw SkepException.user(
                    "PATTERN_INVALID", "'" + expression + "' is not a regular expression: " + e.getDescription(), "");
        }
    }

    @Override
    public boolean accept(String line) {
        lineNumber++;
        boolean silent = countOnly || quiet;
        if (matches >= maxMatches || search(line, Matcher::find) == invert) {
            handleNonMatch(line);
        } else {
            matches++;
            remainingAfter = silent ? 0 : linesAfter;
            if (!silent) {
                precedingLines.drainTo(next);
                print(line);
            }
        }
        return quiet ? matches == 0 : matches < maxMatches || remainingAfter > 0;
    }

    private <T> T search(String line, Function<Matcher, T> operation) {
        try {
            // Patience wraps the line, and aborts a match that backtracks too much.
            return operation.apply(pattern.matcher(new Patience(line)));
        } catch (Patience.Exhausted | StackOverflowError e) {
            throw SkepException.user(
                    "PATTERN_TOO_COSTLY", "the expression '" + expression + "' takes too long", "write a simpler one");
        }
    }

    private void handleNonMatch(String line) {
        if (countOnly || quiet) {
            return;
        }
        if (remainingAfter > 0) {
            remainingAfter--;
            next.accept(lineNumbers ? lineNumber + "-" + line : line);
        } else if (linesBefore > 0) {
            precedingLines.add(lineNumbers ? lineNumber + "-" + line : line);
            if (precedingLines.count() > linesBefore) {
                precedingLines.removeFirst();
            }
        }
    }

    private void print(String line) {
        String prefix = lineNumbers ? lineNumber + ":" : "";
        if (onlyMatching && !invert) {
            search(line, matcher -> matcher.results().map(MatchResult::group).toList())
                    .forEach(match -> next.accept(prefix + match));
        } else {
            next.accept(prefix + line);
        }
    }

    @Override
    public int end() {
        if (countOnly) {
            next.accept(Integer.toString(matches));
        }
        return matches > 0 ? 0 : 1;
    }
}
