package org.skep.shell.line;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;

class ShellLineTest {

    /**
     * Formats a line compactly: words joined with {@code _}, stages with {@code |}, and each pipeline after its
     * condition.
     */
    private static String shape(ShellLine line) {
        return line.pipelines().stream()
                .map(pipeline -> switch (pipeline.condition()) {
                            case ALWAYS, NEXT_LINE -> ";";
                            case AFTER_SUCCESS -> "&";
                            case AFTER_FAILURE -> "/";
                        }
                        + pipeline.stages().stream()
                                .map(words ->
                                        words.stream().map(ShellWord::text).collect(Collectors.joining("_")))
                                .collect(Collectors.joining("|")))
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "node ls => ;node_ls",
                "`  node\tls  ` => ;node_ls",
                "a 'b c' \"d e\" f\\ g => ;a_b c_d e_f g",
                "a'b'\"c\"d => ;abcd",
                "a '' \"\" => ;a__",
                "a '\\' \"\\\"\\\\\\n\" => ;a_\\_\"\\\\n",
                "a; b;; c ; => ;a;b;c",
                "a&&b||c => ;a&b/c",
                "a|b -x|c => ;a|b_-x|c",
                "a # b | c => ;a",
                "a#b => ;a#b",
                "a '#b' '|' '&&' => ;a_#b_|_&&",
                "ls --format {{.A}}\\t{{json .B | upper}} x => ;ls_--format_{{.A}}\\t{{json .B | upper}}_x",
                "ls '{{.A}} {{.B}}' => ;ls_{{.A}} {{.B}}",
                "x --label a=b>c => ;x_--label_a=b>c",
                "a\u00a0b\u3000'c\u00a0d'\u3000 => ;a_b_c\u00a0d",
                "\ufeffa b\u200b => ;a_b",
                "a '\u2013b' b\u2013c \u2013 => ;a_\u2013b_b\u2013c_\u2013",
                "x $HOME `date` $(id) => ;x_$HOME_`date`_$(id)",
            })
    void parsesValidLines(String text, String expected) {
        assertThat(shape(ShellLine.parse(text))).isEqualTo(expected);
    }

    @Test
    void newLinesSeparateAndBackslashesJoin() {
        assertThat(shape(ShellLine.parse("a b\nc \\\nd # e\nf"))).isEqualTo(";a_b;c_d;f");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "   ", "# nothing", ";", "\n\n"})
    void acceptsEmptyLines(String text) {
        assertThat(ShellLine.parse(text).pipelines()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "a | => a command is missing after '|'",
                "| a => a command is missing before '|'",
                "a && => a command is missing after '&&'",
                "a || | b => a command is missing before '|'",
                "&& a => a command is missing before '&&'",
                "a | | b => a command is missing before '|'",
                "a & => '&' is not supported (quote it to use it literally)",
                "a > b => '>' is not supported: the shell has no redirection (quote it to use it literally)",
                "a 'b => a closing ' is missing",
                "a \"b => a closing \" is missing",
                "a \\ => the line ends with a lone '\\'",
                "a \u2013replicas 3 => '\u2013replicas' is not a flag: it starts with a typographic dash (type --replicas, or quote it to use it literally)",
                "a \u201cb c\u201d => '\u201c' is a typographic quote (use a straight quote instead; to keep the character, put the word in straight quotes)",
                "a \u2013d => '\u2013d' is not a flag: it starts with a typographic dash (type -d, or quote it to use it literally)",
                "rm $(ls -q) => '$(ls': command substitution is not supported (use your system shell: skep service rm $(skep service ls -q))",
            })
    void rejectsSyntaxErrors(String text, String message) {
        assertThatThrownBy(() -> ShellLine.parse(text))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.line()).isEqualTo(message));
    }

    @Test
    void aContinuedLineHasNoEmptyWords() {
        ShellLine line = ShellLine.parse("service create \\\n  --name web\\\nsite \\\n\timg");

        assertThat(line.pipelines().get(0).stages().get(0))
                .extracting(ShellWord::text)
                .containsExactly("service", "create", "--name", "website", "img");
    }

    @Test
    void ignoresWhitespaceAfterContinuation() {
        assertThat(shape(ShellLine.parse("a \\\r\n b \\ \n c"))).isEqualTo(";a_b_c");
        assertThat(shape(ShellLine.parse("$ a \\\n> b"))).isEqualTo(";$_a_b");
    }

    @Test
    void rejectsBinaryAndOverlongInput() {
        assertThatThrownBy(() -> ShellLine.parse("x".repeat(1 << 20))).hasMessageContaining("1048576 characters");
        assertThatThrownBy(() -> ShellLine.parse("a\0b")).hasMessageContaining("byte 0x00 at position 2");
        assertThatThrownBy(() -> ShellLine.parse("a\u001b[2J")).hasMessageContaining("not text");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plain",
                "",
                "two words",
                "it's",
                "a|b",
                "#",
                "\\",
                "\"",
                "ünïcode",
                "{{.A}}",
                "a\u00a0b",
                "\u2013x",
                "$(a"
            })
    void quotedWordRoundTrips(String word) {
        ShellLine line = ShellLine.parse("x " + ShellLine.quote(word));
        assertThat(line.pipelines().get(0).stages().get(0))
                .extracting(ShellWord::text)
                .containsExactly("x", word);
    }

    @Test
    void parsesPartialCommand() {
        assertThat(ShellLine.parsePartial("node l"))
                .isEqualTo(new ShellLine.PartialCommand(List.of("node"), new ShellWord("l", 5, 6), false));
        assertThat(ShellLine.parsePartial("a; node "))
                .isEqualTo(new ShellLine.PartialCommand(List.of("node"), new ShellWord("", 8, 8), false));
        assertThat(ShellLine.parsePartial("a | gr"))
                .isEqualTo(new ShellLine.PartialCommand(List.of(), new ShellWord("gr", 4, 6), true));
        assertThat(ShellLine.parsePartial("a & b > c").before()).containsExactly("b");
        assertThat(ShellLine.parsePartial("a 'b c").current()).isEqualTo(new ShellWord("b c", 2, 6));
    }

    @Test
    void anyInputParsesOrFailsWithSyntaxError() {
        String[] pieces = {"a", " ", "'", "\"", "\\", "|", "||", "&", "&&", ";", "#", "\n", ">", "<", "{{", "}}"};
        Random random = new Random(42);
        for (int i = 0; i < 20_000; i++) {
            String text = random.ints(random.nextInt(10), 0, pieces.length)
                    .mapToObj(piece -> pieces[piece])
                    .collect(Collectors.joining());
            ShellLine.parsePartial(text);
            try {
                ShellLine.parse(text)
                        .pipelines()
                        .forEach(pipeline ->
                                assertThat(pipeline.stages()).isNotEmpty().doesNotContain(List.of()));
            } catch (SkepException e) {
                assertThat(ShellLine.isSyntaxError(e)).isTrue();
            }
        }
    }
}
