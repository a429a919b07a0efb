package org.skep.shell.line;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Inserts the values of variables into a Compose file, so that neither YAML nor Compose's interpolation changes a value.
 * The file is parsed with a marker in place of each value, and each scalar with a marker is written again in quotes.
 */
public final class InlineYaml {

    /** These values have no special meaning, and keep their type, such as a number. */
    private static final Pattern PLAIN = Pattern.compile("(?!(?i:null)$)\\w[\\w./@+=-]*");

    private static final Pattern NULL_OR_COLLECTION = Pattern.compile("|~|null|\\[.*]|\\{.*}");
    private static final Pattern QUOTED = Pattern.compile("([\"']).*\\1");
    private static final Pattern LINES = Pattern.compile("(?s)\\s*((- |#|[\\w.-]+:(\\s|$)).*)?");

    /** The entries of these keys are always text, although a password or JSON can look like a collection. */
    private static final Set<String> TEXT_ENTRIES =
            Set.of("environment", "labels", "args", "options", "driver_opts", "sysctls", "annotations");

    private static final Set<String> COMMANDS = Set.of("command", "entrypoint", "test");

    private final String prefix = "v" + UUID.randomUUID().toString().substring(0, 8);
    private final Pattern marker = Pattern.compile(prefix + "x(\\d+)x");
    private final List<String> values = new ArrayList<>();
    private final Deque<Parent> parents = new ArrayDeque<>();

    /** A collection whose entries are being read. */
    private static final class Parent {
        final String name;
        final boolean isMapping;
        int nodes;
        String key = "";

        Parent(String name, boolean isMapping) {
            this.name = name;
            this.isMapping = isMapping;
        }

        boolean expectsKey() {
            return isMapping && nodes % 2 == 0;
        }
    }

    private InlineYaml() {}

    /**
     * Returns empty if the variables supply so much syntax that the values cannot be recognized. A variable can supply
     * whole lines, but only if the file is invalid with a marker in their place, unlike in a block of text.
     */
    public static Optional<String> of(HereDocument.Body body) {
        return new InlineYaml()
                .insert(body, value -> isCommentSign(body.text(), value))
                .or(() -> new InlineYaml()
                        .insert(body, value -> isCommentSign(body.text(), value) || isLines(body.text(), value)));
    }

    /** Whether the value turns its line into a comment. */
    private static boolean isCommentSign(String text, HereDocument.Value value) {
        return neighbor(text, value.start() - 1, -1) == '\n'
                && neighbor(text, value.end(), 1) != '\n'
                && text.substring(value.start(), value.end()).matches("# *");
    }

    private static boolean isLines(String text, HereDocument.Value value) {
        return neighbor(text, value.start() - 1, -1) == '\n'
                && "\n#".indexOf(neighbor(text, value.end(), 1)) >= 0
                && LINES.matcher(text).region(value.start(), value.end()).matches();
    }

    /** Returns the first character from an index that is not a space. */
    private static char neighbor(String text, int index, int step) {
        int next = index;
        while (next >= 0 && next < text.length() && text.charAt(next) == ' ') {
            next += step;
        }
        return next >= 0 && next < text.length() ? text.charAt(next) : '\n';
    }

    private Optional<String> insert(HereDocument.Body body, Predicate<HereDocument.Value> isYaml) {
        StringBuilder marked = new StringBuilder();
        int copied = 0;
        for (HereDocument.Value value : body.values()) {
            String text = body.text().substring(value.start(), value.end());
            if (!PLAIN.matcher(text).matches() && !isYaml.test(value)) {
                marked.append(body.text(), copied, value.start()).append(prefix + "x" + values.size() + "x");
                values.add(text);
                copied = value.end();
            }
        }
        marked.append(body.text(), copied, body.text().length());
        try {
            return values.isEmpty() ? Optional.of(body.text()) : rewrite(marked.toString());
        } catch (YamlEngineException e) {
            return Optional.empty();
        }
    }

    private Optional<String> rewrite(String marked) {
        // The parser counts code points.
        int[] source = marked.codePoints().toArray();
        StringBuilder result = new StringBuilder();
        int copied = 0;
        LoadSettings settings =
                LoadSettings.builder().setCodePointLimit(Integer.MAX_VALUE).build();
        for (Event event : new Parse(settings).parseString(marked)) {
            if (event instanceof ScalarEvent scalar && scalar.getValue().contains(prefix)) {
                if (parents.isEmpty() || scalar.isPlain() && isOnlyLines(scalar)) {
                    return Optional.empty();
                }
                int start = scalar.getStartMark().orElseThrow().getIndex();
                int end = scalar.getEndMark().orElseThrow().getIndex();
                result.append(new String(source, copied, start - copied))
                        .append(write(scalar, fillsBrackets(source, start, end)))
                        // Messages name line numbers.
                        .append(new String(source, start, end - start).replaceAll("[^\n]", ""));
                copied = end;
            }
            track(event);
        }
        return Optional.of(result + new String(source, copied, source.length - copied));
    }

    private static boolean fillsBrackets(int[] source, int start, int end) {
        int before = start - 1;
        int after = end;
        while (before > 0 && source[before] == ' ') {
            before--;
        }
        while (after < source.length && source[after] == ' ') {
            after++;
        }
        return after < source.length && "[{".indexOf(source[before]) >= 0 && "]}".indexOf(source[after]) >= 0;
    }

    /** Whether the scalar is one variable whose value has the entries of a block collection. */
    private boolean isOnlyLines(ScalarEvent scalar) {
        return marker.matcher(scalar.getValue()).matches()
                && !takesText()
                && fill(scalar.getValue(), text -> text).matches("(?s)\\s*(- |[\\w.-]+:\\s).*")
                && !COMMANDS.contains(parents.peek().key);
    }

    /** A key in capitals is an environment variable, also under an anchor. */
    private boolean isAlwaysText() {
        return TEXT_ENTRIES.contains(parents.peek().name) || parents.peek().key.matches("content|[A-Z_][A-Z0-9_]*");
    }

    private boolean takesText() {
        return isAlwaysText() || COMMANDS.contains(parents.peek().name);
    }

    /** @param allEntries whether the scalar is alone between brackets, where a value can supply several entries */
    private String write(ScalarEvent scalar, boolean allEntries) {
        boolean isVariable =
                scalar.isPlain() && marker.matcher(scalar.getValue()).matches();
        // Compose does not interpolate keys.
        boolean isKey = parents.peek().expectsKey() && !allEntries;
        String text = fill(scalar.getValue(), value -> isKey ? value : value.replace("$", "$$"));
        boolean staysPlain = isVariable
                && (allEntries
                                && (text.matches("|[^#]*(,|: ).*")
                                        || QUOTED.matcher(text).matches())
                        || !isAlwaysText() && QUOTED.matcher(text).matches()
                        || !takesText() && NULL_OR_COLLECTION.matcher(text).matches());
        return scalar.getAnchor().map(anchor -> "&" + anchor + " ").orElse("")
                + scalar.getTag()
                        .map(tag -> tag.startsWith("!") ? tag + " " : "")
                        .orElse("")
                + (staysPlain ? text : quote(text));
    }

    private String fill(String text, UnaryOperator<String> escape) {
        return marker.matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(escape.apply(values.get(Integer.parseInt(found.group(1))))));
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints()
                .forEach(c -> quoted.append(
                        c < ' ' || c > '~' || c == '"' || c == '\\' ? "\\U%08x".formatted(c) : Character.toString(c)));
        return quoted + "\"";
    }

    private void track(Event event) {
        Parent parent = parents.peek();
        if (parent != null && event instanceof NodeEvent) {
            if (parent.expectsKey()) {
                parent.key = event instanceof ScalarEvent key ? key.getValue() : "";
            }
            parent.nodes++;
        }
        if (event instanceof CollectionStartEvent) {
            parents.push(new Parent(parent == null ? "" : parent.key, event instanceof MappingStartEvent));
        } else if (event instanceof CollectionEndEvent) {
            parents.pop();
        }
    }
}
