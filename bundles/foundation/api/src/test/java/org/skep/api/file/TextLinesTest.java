package org.skep.api.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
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
        assertThat(TextLines.joined(text.getBytes(StandardCharsets.UTF_8)))
                .asString()
                .isEqualTo("größe\nb\n");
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

    @Test
    void doesNotReadPastEndOfLine() throws Exception {
        InputStream in = new ByteArrayInputStream("key\r\nrest".getBytes(StandardCharsets.UTF_8));

        assertThat(new TextLines(in, 5).next()).isEqualTo("key");

        assertThat(in.readAllBytes()).asString().isEqualTo("rest");
    }

    @Test
    void rejectsLongLineWithoutReadingItAll() throws Exception {
        InputStream in = new ByteArrayInputStream(new byte[100]);

        assertThatThrownBy(() -> new TextLines(in, 10).next())
                .hasMessage("the line is too long: at most 10 characters are accepted");
        assertThat(in.readAllBytes()).hasSize(89);
    }
}
