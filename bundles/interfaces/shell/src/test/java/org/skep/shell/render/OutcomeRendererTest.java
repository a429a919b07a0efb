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
import org.skep.shell.TestSession;
import org.skep.template.Bytes;
import org.skep.template.Nanoseconds;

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
