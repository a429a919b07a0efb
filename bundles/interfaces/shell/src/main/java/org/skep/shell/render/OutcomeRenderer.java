package org.skep.shell.render;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Abbreviated;
import org.skep.api.command.Column;
import org.skep.api.command.Outcome;
import org.skep.api.util.RequestMemory;
import org.skep.protocol.value.ControlCharacters;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.budget.OutputSize;
import org.skep.shell.line.PastedTextCheck;
import org.skep.shell.session.ShellSession;
import org.skep.template.Fields;
import org.skep.template.Heading;
import org.skep.template.Json;
import org.skep.template.Template;

/** Converts a command's result to text and an exit status. */
public final class OutcomeRenderer {

    private static final String TABLE = "table";

    /** The YAML writer's nodes and text, relative to the tree that it prints. */
    private static final int YAML_FACTOR = 3;

    private final MemoryBudget budget;

    public OutcomeRenderer(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * @return the exit status
     * @throws InterruptedException if the user interrupts live output
     */
    public int render(Outcome outcome, ShellSession session) throws InterruptedException {
        PrintStream out = session.out();
        if (outcome instanceof Outcome.Text text) {
            text.lines().forEach(line -> println(out, ControlCharacters.replaceExceptLayout(line)));
            return 0;
        }
        if (outcome instanceof Outcome.Table<?> table) {
            return budget.reserve(table, OutputSize.ofTable(table.rows().size()), () -> {
                printTable(table, session);
                return 0;
            });
        }
        if (outcome instanceof Outcome.Objects objects) {
            printObjects(objects, out);
            return 0;
        }
        if (outcome instanceof Outcome.Document document) {
            printYaml(document.content(), out);
            return 0;
        }
        if (outcome instanceof Outcome.Several several) {
            return renderSeveral(several, session);
        }
        if (outcome instanceof Outcome.Live live) {
            return renderLive(live.frames(), session);
        }
        if (outcome instanceof Outcome.Exit exit) {
            exit.problem().ifPresent(problem -> printError(problem, session));
            return exit.status();
        }
        return 1;
    }

    private int renderLive(Outcome.Frames frames, ShellSession session) throws InterruptedException {
        int status = 0;
        for (Optional<Outcome> next = frames.next(); next.isPresent(); next = frames.next()) {
            if (session.screen().isEmpty()) {
                status = render(next.get(), session);
                session.out().flush();
                continue;
            }
            ScreenBuffer bytes = new ScreenBuffer();
            try (PrintStream screenBuffer = new PrintStream(bytes, false, StandardCharsets.UTF_8)) {
                status = render(next.get(), session.withScreenBuffer(screenBuffer));
            }
            ScreenPainter.show(bytes.text(), session.screen().orElseThrow(), session.out());
        }
        return status;
    }

    private int renderSeveral(Outcome.Several several, ShellSession session) throws InterruptedException {
        int status = several.failures().isEmpty() ? 0 : 1;
        for (Outcome outcome : mergeObjects(several.outcomes())) {
            status = Math.max(status, render(outcome, session));
        }
        several.failures().forEach(failure -> printError(failure, session));
        return status;
    }

    /** Merges adjacent object results, so that they are printed as one list. */
    private static List<Outcome> mergeObjects(List<Outcome> outcomes) {
        List<Outcome> merged = new ArrayList<>();
        for (Outcome outcome : outcomes) {
            Outcome last = merged.isEmpty() ? null : merged.getLast();
            if (last instanceof Outcome.Objects before
                    && outcome instanceof Outcome.Objects next
                    && before.format().equals(next.format())) {
                List<Map<String, Object>> all = new ArrayList<>(before.objects());
                all.addAll(next.objects());
                merged.set(merged.size() - 1, Outcome.objects(all, next.format()));
            } else {
                merged.add(outcome);
            }
        }
        return merged;
    }

    /** Prints an error as one line on standard error. */
    public void printError(SkepException error, ShellSession session) {
        printError(error.line(), session);
    }

    public void printError(String line, ShellSession session) {
        boolean colour = session.screen().map(screen -> screen.colour()).orElse(false);
        String prefix = colour ? "\u001b[31mError:\u001b[0m " : "Error: ";
        session.out().flush();
        println(session.err(), prefix + PastedTextCheck.addDashHint(ControlCharacters.replace(line.replace("\r", ""))));
        session.err().flush();
    }

    private static <T> void printTable(Outcome.Table<T> table, ShellSession session) {
        PrintStream out = session.out();
        String format = table.options().format();
        if (format.isEmpty() || format.equals(TABLE)) {
            printDefaultTable(table, session);
        } else if (format.equals("json")) {
            printLines(out, table.rows().stream().map(row -> Json.compact(fields(table, row, true))));
        } else if (format.equals("yaml")) {
            printYamlList(table.rows(), row -> fields(table, row, true), out);
        } else if (format.startsWith(TABLE + " ")) {
            printTemplateTable(table, format.substring(TABLE.length()).strip(), out);
        } else {
            Template template = Template.parse(Template.unescape(format));
            printLines(out, table.rows().stream().map(row -> template.render(Fields.of(fields(table, row, false)))));
        }
    }

    private static <T> void printDefaultTable(Outcome.Table<T> table, ShellSession session) {
        if (table.options().quiet()) {
            Column<T> first = table.columns().get(0);
            printLines(
                    session.out(),
                    table.rows().stream().map(row -> toCell(first.value().apply(row))));
        } else {
            printAlignedTable(table, session);
        }
    }

    private static <T> void printAlignedTable(Outcome.Table<T> table, ShellSession session) {
        List<Column<T>> shown = table.columns().stream().filter(Column::shown).toList();
        List<String> lines = new ArrayList<>();
        lines.add(shown.stream().map(Column::header).collect(Collectors.joining("\t")));
        for (T row : table.rows()) {
            addRow(
                    lines,
                    shown.stream()
                            .map(column -> column.value().apply(row))
                            .map(value -> toCell(
                                    session.screen().isPresent() && value instanceof Abbreviated text
                                            ? text.complete()
                                            : value))
                            .collect(Collectors.joining("\t")));
        }
        printLines(
                session.out(),
                session.screen()
                        .map(screen -> TerminalTable.layOut(
                                lines, screen, !table.options().noTrunc()))
                        .orElseGet(() -> TableLayout.align(lines)));
    }

    private static <T> void printTemplateTable(Outcome.Table<T> table, String format, PrintStream out) {
        Template template = Template.parse(Template.unescape(format));
        Map<String, Object> headers = new TreeMap<>();
        table.columns().forEach(column -> headers.put(column.field(), new Heading(column.header())));
        List<String> lines = new ArrayList<>();
        lines.add(template.render(Fields.of(headers)));
        table.rows()
                .forEach(row -> addRow(
                        lines,
                        ControlCharacters.replaceExceptLayout(template.render(Fields.of(fields(table, row, false))))));
        printLines(out, TableLayout.align(lines));
    }

    private static <T> Map<String, Object> fields(Outcome.Table<T> table, T row, boolean omitMethods) {
        Map<String, Object> fields = new TreeMap<>();
        for (Column<T> column : table.columns()) {
            if (column.field().isEmpty()) {
                continue;
            }
            Object value = column.value().apply(row);
            if (value instanceof Function<?, ?>) {
                // A method such as .Label "key" is available only in templates.
                if (!omitMethods) {
                    fields.put(column.field(), value);
                }
            } else {
                // Like Docker, convert all values to text except booleans, which templates must be able to test.
                fields.put(column.field(), value instanceof Boolean ? value : toText(value));
            }
        }
        return fields;
    }

    /** Formats a value as Docker does in a table, for example labels as {@code a=b,c=d}. */
    private static String toText(Object value) {
        if (value == null) {
            return "";
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + entry.getValue())
                    .sorted()
                    .collect(Collectors.joining(","));
        }
        if (value instanceof Collection<?> collection) {
            return collection.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return value.toString();
    }

    private static String toCell(Object value) {
        return ControlCharacters.replace(toText(value));
    }

    private static void printObjects(Outcome.Objects objects, PrintStream out) {
        String format = objects.format();
        if (format.isEmpty()) {
            Json.printPretty(objects.objects(), out);
            println(out, "");
        } else if (format.equals("json")) {
            Json.printCompact(objects.objects(), out);
            println(out, "");
        } else if (format.equals("yaml")) {
            printYamlList(objects.objects(), Function.identity(), out);
        } else {
            Template template = Template.parse(Template.unescape(format));
            objects.objects().forEach(object -> println(out, template.render(object)));
        }
    }

    private static void addRow(List<String> lines, String row) {
        RequestMemory.current().reserve(OutputSize.ofLongRow(row));
        lines.add(row);
    }

    /** Prints the items separately, because the YAML writer builds a tree of all its values. */
    private static <T> void printYamlList(List<T> items, Function<T, ?> toTree, PrintStream out) {
        if (items.isEmpty()) {
            printYaml(items, out);
        }
        items.stream()
                .takeWhile(item -> !Thread.currentThread().isInterrupted())
                .forEachOrdered(item -> printYaml(List.of(toTree.apply(item)), out));
    }

    private static void printYaml(Object tree, PrintStream out) {
        long bytes = YAML_FACTOR * OutputSize.ofTree(tree);
        RequestMemory.current().reserve(bytes);
        out.print(YamlWriter.dump(tree));
        RequestMemory.current().release(bytes);
    }

    /** Stops at an interrupt, which a PrintStream does not report. */
    private static void printLines(PrintStream out, Stream<String> lines) {
        lines.takeWhile(line -> !Thread.currentThread().isInterrupted()).forEachOrdered(line -> println(out, line));
    }

    private static void println(PrintStream out, String line) {
        // Always use "\n", so that the output does not depend on the platform.
        out.print(line + "\n");
    }
}
