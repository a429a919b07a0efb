package org.skep.shell.render;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Aligns tab-separated columns as Docker does: at least ten characters wide and three spaces apart. */
final class TableLayout {

    private static final int MIN_COLUMN_WIDTH = 10;
    private static final int COLUMN_GAP = 3;

    private TableLayout() {}

    /** Splits each line twice, because keeping the cells of a large table needs several times the memory. */
    static Stream<String> align(List<String> lines) {
        List<Integer> widths = new ArrayList<>();
        for (String line : lines) {
            List<String> row = cells(line);
            // The last cell of a row needs no padding.
            for (int i = 0; i < row.size() - 1; i++) {
                int width = Math.max(MIN_COLUMN_WIDTH, length(row.get(i)) + COLUMN_GAP);
                if (i == widths.size()) {
                    widths.add(width);
                } else {
                    widths.set(i, Math.max(widths.get(i), width));
                }
            }
        }
        return lines.stream().map(line -> formatRow(cells(line), widths));
    }

    private static List<String> cells(String line) {
        return Arrays.asList(line.split("\t", -1));
    }

    private static String formatRow(List<String> row, List<Integer> widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < row.size(); i++) {
            line.append(row.get(i));
            if (i < row.size() - 1) {
                line.append(" ".repeat(widths.get(i) - length(row.get(i))));
            }
        }
        return line.toString();
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
