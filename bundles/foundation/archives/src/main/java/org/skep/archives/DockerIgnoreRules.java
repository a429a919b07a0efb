package org.skep.archives;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.skep.api.SkepException;
import org.skep.api.file.TextLines;

/**
 * The rules of a {@code .dockerignore} file. The last rule that matches a path or a parent of that path decides. The
 * client library's matcher is not used, because that matcher's {@code **} must match at least one directory, unlike
 * Docker's.
 */
public final class DockerIgnoreRules {

    /** @param excludes true for an exclusion, false for an exception ({@code !}) */
    private record Rule(Pattern pattern, boolean excludes) {}

    private final List<Rule> rules = new ArrayList<>();

    public DockerIgnoreRules(String text) {
        TextLines.stripByteOrderMark(text)
                .lines()
                .filter(line -> !line.startsWith("#") && !line.isBlank())
                .forEach(line -> add(line.strip()));
    }

    private void add(String line) {
        boolean excludes = !line.startsWith("!");
        String path = (excludes ? line : line.substring(1).strip()).replaceAll("/+", "/");
        String normalized =
                path.replaceFirst("^(\\./)*/?", "").replaceFirst("/$", "").replaceFirst("^\\.$", "");
        if (normalized.isEmpty()) {
            return;
        }
        try {
            rules.add(new Rule(Pattern.compile(toRegex(normalized) + "(/.*)?", Pattern.DOTALL), excludes));
        } catch (PatternSyntaxException e) {
            throw SkepException.user(
                    "IGNORE_PATTERN_INVALID",
                    ".dockerignore: '" + line + "' is not a valid pattern: " + e.getDescription(),
                    "");
        }
    }

    private static String toRegex(String pattern) {
        StringBuilder expression = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char next = pattern.charAt(i);
            if (pattern.startsWith("**", i)) {
                boolean followedBySlash = pattern.startsWith("/", i + 2);
                expression.append(followedBySlash ? "(.*/)?" : ".*");
                i += followedBySlash ? 2 : 1;
            } else if (next == '*') {
                expression.append("[^/]*");
            } else if (next == '?') {
                expression.append("[^/]");
            } else if (next == '[' || next == ']') {
                expression.append(next);
            } else if (next == '\\' && i + 1 < pattern.length()) {
                expression.append(Pattern.quote(pattern.substring(++i, i + 1)));
            } else if (next == '-' || next == '^') {
                // These characters are special only inside a character class such as [^a-z], so escape them elsewhere.
                expression
                        .append(expression.lastIndexOf("[") > expression.lastIndexOf("]") ? "" : "\\")
                        .append(next);
            } else {
                expression.append(Pattern.quote(String.valueOf(next)));
            }
        }
        return expression.toString();
    }

    /** @param path relative to the context */
    public boolean isExcluded(String path) {
        boolean excluded = false;
        for (Rule rule : rules) {
            if (rule.excludes() != excluded && rule.pattern().matcher(path).matches()) {
                excluded = rule.excludes();
            }
        }
        return excluded;
    }

    /** Whether there are no {@code !} rules, so that an excluded directory can be skipped entirely. */
    public boolean hasNoExceptions() {
        return rules.stream().allMatch(Rule::excludes);
    }
}
