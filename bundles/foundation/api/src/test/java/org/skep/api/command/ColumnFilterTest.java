package org.skep.api.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

class ColumnFilterTest {

    private static final class ListCommand {
        @Mixin
        final ColumnFilter filter = new ColumnFilter();
    }

    private static List<String> filter(String... arguments) {
        List<Column<String>> columns =
                List.of(Column.of("NAME", "Name", row -> row), Column.hidden("LENGTH", "Length", String::length));
        return CommandLine.populateCommand(new ListCommand(), arguments)
                .filter
                .apply(columns, List.of("Web", "worker", "db"));
    }

    @Test
    void matchesAnyValueOfEachField() {
        assertThat(filter("-f", "name=w")).containsExactly("Web", "worker");
        assertThat(filter("-f", "name=we", "-f", "Name=db")).containsExactly("Web", "db");
        assertThat(filter("-f", "name=w", "-f", "length=6")).containsExactly("worker");
    }

    @Test
    void namesTheFields() {
        assertThatThrownBy(() -> filter("-f", "size=1")).hasMessageEndingWith("with length, name");
    }
}
