package org.skep.compose.tree;

import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;

/** Translates YAML parser errors into messages that explain how to fix the file. */
final class SyntaxErrorMessages {

    /** Matches a no-break space where YAML requires an ordinary space. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("(?m)(?:^|:|-)\u00a0");

    private SyntaxErrorMessages() {}

    /** @param text the whole file, because the cause may be before the position at which the parser failed */
    static String explain(MarkedYamlEngineException e, String text) {
        String problem = e.getProblem() == null ? "" : e.getProblem();
        if (problem.contains("(TAB)") || problem.contains("'\\t'")) {
            return "unexpected tab: indent YAML with spaces";
        }
        var space = NO_BREAK_SPACE.matcher(text);
        if (space.find()) {
            return "no-break space in line " + lineOf(text, space.start()) + ": retype the spaces in that line";
        }
        if (problem.contains("'`'")) {
            return "unexpected `: remove text that is not part of the file, or quote the value";
        }
        if (problem.contains("mapping values are not allowed")) {
            return "unexpected second ':' or wrong indentation: a string that contains ': ' needs quotes";
        }
        if (problem.contains("expected <block end>")) {
            return "wrong indentation: the keys of a mapping must start in the same column";
        }
        if (problem.contains("could not find expected ':'")) {
            return "missing ':' after the key, or missing space after the ':'";
        }
        return "invalid YAML: " + ProblemCollector.quote(problem);
    }

    static int lineOf(String text, int index) {
        return 1 + (int) text.substring(0, index).chars().filter(c -> c == '\n').count();
    }
}
