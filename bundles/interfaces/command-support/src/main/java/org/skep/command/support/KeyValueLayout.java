package org.skep.command.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.skep.api.command.Outcome;
import org.skep.protocol.value.ControlCharacters;

/** Builds human-readable {@code name: value} output, with aligned values and groups indented by one space. */
public final class KeyValueLayout {

    private static final int DEFAULT_VALUE_COLUMN = 24;

    private final List<String> lines = new ArrayList<>();
    private final int valueColumn;
    private int depth;

    public KeyValueLayout() {
        this(DEFAULT_VALUE_COLUMN);
    }

    private KeyValueLayout(int valueColumn) {
        this.valueColumn = valueColumn;
    }

    /** Creates a layout in which one space separates a name from its value. */
    public static KeyValueLayout unaligned() {
        return new KeyValueLayout(0);
    }

    /** Adds a line with a name and a value. */
    public KeyValueLayout field(String name, Object value) {
        String label = " ".repeat(depth) + name + ":";
        lines.add((label + " ".repeat(Math.max(1, valueColumn - label.length())) + value).stripTrailing());
        return this;
    }

    /** Adds a field, unless the value is null or empty. */
    public KeyValueLayout optionalField(String name, Object value) {
        return value == null || value.toString().isEmpty() ? this : field(name, value);
    }

    /** Adds a heading with indented content. The heading is omitted if there is no content. */
    public KeyValueLayout group(String heading, Consumer<KeyValueLayout> content) {
        int before = lines.size();
        line(heading + ":");
        indented(content);
        if (lines.size() == before + 1) {
            lines.remove(before);
        }
        return this;
    }

    /** Indents the lines that {@code content} adds. */
    public KeyValueLayout indented(Consumer<KeyValueLayout> content) {
        depth++;
        content.accept(this);
        depth--;
        return this;
    }

    /** Adds a line of text at the current indentation. */
    public KeyValueLayout line(String text) {
        lines.add(" ".repeat(depth) + text);
        return this;
    }

    /** Adds a line without indentation, for text that users copy. */
    public KeyValueLayout unindented(String text) {
        lines.add(text);
        return this;
    }

    /** Adds a heading, followed by the labels in sorted order. */
    public KeyValueLayout labels(String heading, Map<String, String> labels) {
        return group(
                heading,
                layout -> new TreeMap<>(labels)
                        .forEach((key, value) -> layout.line("- " + key + (value.isEmpty() ? "" : "=" + value))));
    }

    public List<String> lines() {
        return lines.stream().map(ControlCharacters::replace).toList();
    }

    public Outcome outcome() {
        return new Outcome.Text(lines());
    }
}
