package org.skep.shell.render;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jline.utils.AttributedString;
import org.jline.utils.WCWidth;
import org.skep.api.command.Session.Screen;
import org.skep.protocol.value.ControlCharacters;

/**
 * Fits a table to the width of a terminal. Until the table fits, the layout narrows the gaps, shortens IDs, moves
 * messages below their rows, shortens other text, and omits columns. Names, states and messages always stay complete.
 */
final class TerminalTable {

    private static final int MIN_WIDE_COLUMN = 10;
    private static final int WIDE_GAP = 3;
    private static final int NARROW_GAP = 2;
    private static final int SHORT_ID_LENGTH = 12;
    private static final int MIN_TEXT_WIDTH = 18;
    private static final String MESSAGE_INDENT = "    ";

    /** The header of a column decides its kind, so that the tables of plug-ins also fit. */
    private enum Kind {
        ID("(.* )?ID|DIGEST"),
        NAME("(.* )?NAMES?|HOSTNAME|NODE|SERVICE|TASK|ROUTE|FINGERPRINT"),
        STATE("(?!DESIRED)(.* )?(STATE|STATUS)|AVAILABILITY|SEVERITY|REPLICAS|RESULT"),
        MESSAGE("(.* )?ERROR|PROBLEM|SUMMARY|REASON|WHY|DETAILS|MESSAGE"),
        TEXT(".*");

        private final String header;

        Kind(String header) {
            this.header = header;
        }

        static Kind of(String header) {
            return Stream.of(values())
                    .filter(kind -> header.matches(kind.header))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static final class LaidOutColumn {
        private final int index;
        private final String header;
        private final Kind kind;
        private int width;

        LaidOutColumn(int index, String header, Kind kind) {
            this.index = index;
            this.header = header;
            this.kind = kind;
        }
    }

    private final List<String> lines;
    private final Screen screen;
    private final List<LaidOutColumn> columns = new ArrayList<>();
    private final List<LaidOutColumn> messages = new ArrayList<>();
    private final List<String> omitted = new ArrayList<>();
    private boolean narrow;

    private TerminalTable(List<String> lines, Screen screen) {
        this.lines = lines;
        this.screen = screen;
    }

    /**
     * @param lines the header and the rows, with tabs between the cells
     * @param fit false to add only the colours
     */
    static Stream<String> layOut(List<String> lines, Screen screen, boolean fit) {
        TerminalTable table = new TerminalTable(lines, screen);
        table.measure();
        if (fit) {
            table.fit();
        }
        return Stream.concat(
                IntStream.range(0, lines.size()).boxed().flatMap(table::row),
                table.omitted.isEmpty()
                        ? Stream.empty()
                        : table.wrap("(no room for " + String.join(", ", table.omitted) + ")", ""));
    }

    private void measure() {
        for (String header : cells(0)) {
            Kind kind = Kind.of(header);
            // The first column identifies the row.
            columns.add(
                    new LaidOutColumn(columns.size(), header, columns.isEmpty() && kind != Kind.ID ? Kind.NAME : kind));
        }
        for (int row = 0; row < lines.size(); row++) {
            List<String> cells = cells(row);
            columns.forEach(column -> column.width = Math.max(column.width, width(cells.get(column.index))));
        }
    }

    private void fit() {
        narrow = excess() > 0;
        for (LaidOutColumn column : ofKind(Kind.ID)) {
            if (excess() > 0) {
                column.width = Math.min(column.width, Math.max(SHORT_ID_LENGTH, column.header.length()));
            }
        }
        for (LaidOutColumn column : ofKind(Kind.MESSAGE)) {
            if (excess() > 0) {
                columns.remove(column);
                messages.add(0, column);
            }
        }
        List<LaidOutColumn> optional = new ArrayList<>(ofKind(Kind.NAME).isEmpty() ? List.of() : ofKind(Kind.ID));
        optional.addAll(ofKind(Kind.TEXT));
        for (LaidOutColumn column : optional) {
            if (excess()
                    > ofKind(Kind.TEXT).stream().mapToInt(TerminalTable::slack).sum()) {
                columns.remove(column);
                omitted.add(column.header);
            }
        }
        List<LaidOutColumn> texts = ofKind(Kind.TEXT);
        while (excess() > 0 && texts.stream().anyMatch(column -> slack(column) > 0)) {
            Collections.max(texts, Comparator.comparingInt(TerminalTable::slack)).width--;
        }
    }

    /** Returns the columns from right to left, because the less important columns are on the right. */
    private List<LaidOutColumn> ofKind(Kind kind) {
        return columns.stream()
                .filter(column -> column.kind == kind)
                .sorted(Comparator.comparingInt(column -> -column.index))
                .toList();
    }

    private static int slack(LaidOutColumn column) {
        return Math.max(0, column.width - Math.max(MIN_TEXT_WIDTH, column.header.length()));
    }

    private int excess() {
        LaidOutColumn last = columns.getLast();
        return columns.stream().mapToInt(this::padded).sum() - padded(last) + last.width - screen.width();
    }

    private int padded(LaidOutColumn column) {
        return narrow ? column.width + NARROW_GAP : Math.max(MIN_WIDE_COLUMN, column.width + WIDE_GAP);
    }

    private Stream<String> row(int row) {
        List<String> cells = cells(row);
        StringBuilder line = new StringBuilder();
        for (LaidOutColumn column : columns) {
            String cell = shorten(cells.get(column.index), column);
            line.append(row > 0 && column.kind == Kind.STATE && screen.colour() ? StateColours.apply(cell) : cell)
                    .append(" ".repeat(padded(column) - width(cell)));
        }
        return Stream.concat(
                Stream.of(line.toString().stripTrailing()),
                messages.stream()
                        .filter(column -> row > 0)
                        .flatMap(column -> wrap(cells.get(column.index), MESSAGE_INDENT)));
    }

    /** Commands accept the prefix of an ID. The ID of this node keeps its marker. */
    private static String shorten(String cell, LaidOutColumn column) {
        if (width(cell) <= column.width) {
            return cell;
        }
        String end = column.kind != Kind.ID ? "\u2026" : cell.endsWith(" *") ? " *" : "";
        return new AttributedString(cell).columnSubSequence(0, column.width - end.length()) + end;
    }

    private Stream<String> wrap(String text, String indent) {
        List<String> wrapped = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.strip().split(" +", -1)) {
            if (!line.isEmpty() && indent.length() + width(line + " " + word) > screen.width()) {
                wrapped.add(indent + line);
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        if (!line.isEmpty()) {
            wrapped.add(indent + line);
        }
        return wrapped.stream();
    }

    /** A cell must not control the terminal. */
    private List<String> cells(int row) {
        return Stream.of(lines.get(row).split("\t", -1))
                .map(ControlCharacters::replace)
                .toList();
    }

    private static int width(String text) {
        return text.codePoints().map(WCWidth::wcwidth).sum();
    }
}
