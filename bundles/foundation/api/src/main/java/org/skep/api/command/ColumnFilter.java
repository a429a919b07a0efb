package org.skep.api.command;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The flag {@code --filter} of a list whose keys are its fields. Add it with picocli's {@code @Mixin}. */
public final class ColumnFilter {

    @Recorded
    @Option(
            names = {"-f", "--filter"},
            paramLabel = "FIELD=VALUE",
            description = "Show only the rows whose field starts with the value (repeatable)")
    private List<String> filters = List.of();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /** Returns the rows that match every field. If a field has several values, any of them may match. Ignores case. */
    public <T> List<T> apply(List<Column<T>> columns, List<T> rows) {
        Collection<Predicate<T>> conditions = conditions(columns);
        return rows.stream()
                .filter(row -> conditions.stream().allMatch(condition -> condition.test(row)))
                .toList();
    }

    /** Throws if a filter names no field of these columns. Reads no value of a column. */
    public <T> void check(List<Column<T>> columns) {
        conditions(columns);
    }

    private <T> Collection<Predicate<T>> conditions(List<Column<T>> columns) {
        Map<String, Column<T>> byField = new TreeMap<>();
        columns.stream()
                .filter(column -> !column.field().isEmpty())
                .forEach(column -> byField.put(lower(column.field()), column));
        Map<String, Predicate<T>> conditions = new TreeMap<>();
        for (String filter : filters) {
            String[] parts = lower(filter).split("=", 2);
            Column<T> column = byField.get(parts[0]);
            if (column == null || parts.length < 2) {
                throw new ParameterException(
                        command.commandLine(),
                        "'" + filter.replaceAll("\\p{Cntrl}", "?") + "' is not a valid filter: use FIELD=VALUE with "
                                + String.join(", ", byField.keySet()));
            }
            conditions.merge(parts[0], row -> lower(column.value().apply(row)).startsWith(parts[1]), Predicate::or);
        }
        return conditions.values();
    }

    private static String lower(Object value) {
        return String.valueOf(value).toLowerCase(Locale.ROOT);
    }
}
