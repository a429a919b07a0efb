package org.skep.api.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextLinesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "größe\nb",
                "größe\nb\n",
                "größe\r\nb\r\n",
                "größe\r\r\nb",
                "größe\rb",
                "größe\rb\r",
                "\uFEFFgröße\nb",
                "\uFEFFgröße\r\n\uFEFFb\r\n",
                "\uFEFFgröße\r\uFEFFb\r"
            })
    void readsAllEncodingsAndLineEndings(String text) throws Exception {
        assertThat(TextLines.of(text.getBytes(StandardCharsets.UTF_8))).containsExactly("größe", "b");
        for (String charset : new String[] {"UTF-16LE", "UTF-16BE"}) {
            String marked = text.startsWith("\uFEFF") ? text : "\uFEFF" + text;
            assertThat(TextLines.of(marked.getBytes(Charset.forName(charset)))).containsExactly("größe", "b");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a\\n\\xfcber | ISO-8859-1 | 2 | it is not UTF-8 text",
                "\\xff\\xff | ISO-8859-1 | 1 | it is not UTF-8 text",
                "\\xff\\xfea | ISO-8859-1 | 1 | it is not UTF-8 text",
                "a\\n | UTF-16LE | 1 | it has NUL characters: save the file as UTF-8",
                "a\\nb\\xfeffc | UTF-8 | 2 | there is a byte-order mark within it: files were joined without a line end"
                        + " between them",
                "a\\nb\\rc\\n | UTF-8 | 2 | there is a carriage return within it: end all lines alike"
            })
    void rejectsInvalidTextWithLineNumber(String escaped, String charset, int line, String message) {
        String text = escaped.replace("\\n", "\n")
                .replace("\\r", "\r")
                .replace("\\xfeff", "\uFEFF")
                .replace("\\xff", "ÿ")
                .replace("\\xfe", "þ")
                .replace("\\xfc", "ü");

        assertThatThrownBy(() -> TextLines.of(text.getBytes(Charset.forName(charset))))
                .hasMessage(message)
                .isInstanceOfSatisfying(
                        TextException.class, e -> assertThat(e.line()).isEqualTo(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "y", "no", "yes", "key\r", "größe"})
    void doesNotReadPastEndOfLine(String line) throws Exception {
        for (String charset : new String[] {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"}) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.write((line + "\n").getBytes(Charset.forName(charset)));
            bytes.write("rest".getBytes(StandardCharsets.UTF_8));
            InputStream in = new ByteArrayInputStream(bytes.toByteArray());

            assertThat(new TextLines(in, 5).next()).as(charset).isEqualTo(line.strip());
            assertThat(in.readAllBytes()).as(charset).asString().isEqualTo("rest");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
    void splitsOnlyAtWholeLineFeeds(String charset) throws Exception {
        // In UTF-16, the first two letters have a byte with the value of a line feed.
        List<String> lines = List.of("", "", "\u010a\u0a05", "", "a", "🔑ö".repeat(5_000), "", "b");

        assertThat(TextLines.of(String.join("\n", lines).getBytes(Charset.forName(charset))))
                .isEqualTo(lines);
        assertThat(TextLines.of(new byte[0])).isEmpty();
    }

    @Test
    void rejectsLongLineWithoutReadingItAll() throws Exception {
        InputStream in = new ByteArrayInputStream(new byte[100_000]);

        assertThatThrownBy(() -> new TextLines(in, 10).next())
                .hasMessage("the line is too long: at most 10 characters are accepted");
        assertThat(in.readAllBytes()).hasSizeGreaterThan(90_000);
    }
}
