package org.skep.shell.repl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.Parser.ParseContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JLineParserTest {

    private final JLineParser parser = new JLineParser();

    private CompletingParsedLine typed(String line) {
        return (CompletingParsedLine) parser.parse(line, line.length(), ParseContext.COMPLETE);
    }

    @Test
    void emptyWordHasZeroLength() {
        CompletingParsedLine line = typed("service ");

        assertThat(line.words()).containsExactly("service", "");
        assertThat(line.rawWordLength()).isZero();
        assertThat(line.escape(line.word(), false)).isEmpty();
    }

    @Test
    void quotesCandidatesWhenNeeded() {
        assertThat(typed("service ps w").escape("web", true)).isEqualTo("web");
        assertThat(typed("config inspect a").escape("a b", true)).isEqualTo("'a b'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a |", "echo 'a", "echo a \\", "echo a\\", "echo a \\\n b \\ "})
    void openQuoteOrContinuationRequestsMoreInput(String line) {
        assertThatThrownBy(() -> parser.parse(line, line.length(), ParseContext.ACCEPT_LINE))
                .isInstanceOf(EOFError.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo a", "echo a \\\\", "echo '\\'", "echo a # \\", "echo a \\\n b", "| a", ""})
    void acceptsCompleteLines(String line) {
        assertThat(parser.parse(line, line.length(), ParseContext.ACCEPT_LINE).line())
                .isEqualTo(line);
    }
}
