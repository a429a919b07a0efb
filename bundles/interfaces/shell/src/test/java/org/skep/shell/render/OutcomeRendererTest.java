package org.skep.shell.render;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.shell.TestSession;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.session.ShellSession;
import org.skep.template.Bytes;
import org.skep.template.Nanoseconds;
import picocli.CommandLine;

class OutcomeRendererTest {

    private final TestSession session = new TestSession();

    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            quoteCharacter = '`',
            value = {
                "node ls => table.txt",
                "node ls --no-trunc => table.txt",
                "node ls --format table => table.txt",
                "node ls -q => quiet.txt",
                "node ls --format json => lines.json",
                "node ls --format yaml => list.yaml",
                "node ls --format '{{.Hostname}}: {{.Labels}}' => template.txt",
                "node ls --format 'table {{.Hostname}}\\t{{.ManagerStatus}}\\t{{upper .ID}}' => table-template.txt",
                "node inspect alpha beta --format '' => objects.json",
                "node inspect alpha --format yaml => object.yaml",
            })
    void matchesGoldenFile(String line, String file) throws Exception {
        assertThat(session.run(line).out()).isEqualTo(golden(file));
    }

    @Test
    void replacesControlCharacters() throws Exception {
        String label = "a\u001b[2J\u009b\rb";
        OutcomeRenderer renderer = new OutcomeRenderer(new MemoryBudget());
        List<Column<String>> columns = List.of(Column.of("NAME", "Name", name -> name));
        ListOptions quiet = CommandLine.populateCommand(new ListOptions(), "-q");
        ListOptions template = CommandLine.populateCommand(new ListOptions(), "--format", "table {{.Name}}");
        ShellSession output = session.session(new byte[0]);

        renderer.render(Outcome.text(label + "\n\tc"), output);
        for (ListOptions options : List.of(new ListOptions(), quiet, template)) {
            renderer.render(Outcome.table(columns, List.of(label), options), output);
        }
        renderer.printError("no \u001b[2J", output);

        assertThat(session.stdout()).isEqualTo("%1$s\n\tc\nNAME\n%1$s\n%1$s\nNAME\n%1$s\n".formatted("a [2J  b"));
        assertThat(session.stderr()).isEqualTo("Error: no  [2J\n");
    }

    @Test
    void yamlAndJsonContainSameData() {
        Map<String, Object> object = Map.of("Delay", new Nanoseconds(5_000_000_000L));
        assertThat(YamlWriter.dump(object)).isEqualTo("Delay: 5000000000\n");
        assertThat(YamlWriter.dump(List.of(Bytes.of(new byte[] {'a', '=', 'b'}))))
                .isEqualTo("- YT1i\n");
    }

    @Test
    void yamlQuotesTextThatOtherReadersWouldConvert() {
        for (String text : List.of("True", "no", "010", "0x1F", "1e3", "1_000", "22:22", ".5", "~", "2024-01-01")) {
            assertThat(YamlWriter.dump(List.of(text))).isEqualTo("- '" + text + "'\n");
        }
        assertThat(YamlWriter.dump(List.of("10.0.0.1", "5s"))).isEqualTo("- 10.0.0.1\n- 5s\n");
    }

    private static String golden(String file) throws IOException {
        try (InputStream in = OutcomeRendererTest.class.getResourceAsStream(file)) {
            assertThat(in).as(file).isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
