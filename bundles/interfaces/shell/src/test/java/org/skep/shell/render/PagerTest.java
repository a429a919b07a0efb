package org.skep.shell.render;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.command.Session;
import org.skep.shell.TestSession;

class PagerTest {

    /** A five-line terminal with preset key input. */
    private record ScriptedTerminal(String typed) implements Session.Screen {
        @Override
        public int width() {
            return 80;
        }

        @Override
        public int height() {
            return 5;
        }

        @Override
        public boolean colour() {
            return true;
        }

        @Override
        public Session.Keys raw(Runnable resized) {
            InputStream keys = new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8));
            return new Session.Keys() {
                @Override
                public InputStream in() {
                    return keys;
                }

                @Override
                public void close() {}
            };
        }
    }

    private static String text(int lines) {
        return IntStream.rangeClosed(1, lines).mapToObj(line -> line + "\n").collect(Collectors.joining());
    }

    private static String shown(TestSession session, String text) throws InterruptedException {
        Pager.show(text, session.session(new byte[0]));
        return session.stdout();
    }

    /** In the expected output, lines are numbers and {@code |} is a cleared screen. */
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "q => 1 2 3 4",
                "`` => 1 2 3 4",
                "` ` => 1 2 3 4 5 6 7 8",
                "`  ` => 1 2 3 4 5 6 7 8 9 10",
                "`x\r\u001b[B\u001bOBq` => 1 2 3 4 5 6 7",
                "` \u001b[A` => 1 2 3 4 5 6 7 8 | 4 5 6 7",
                "` \u001b[5~` => 1 2 3 4 5 6 7 8 | 1 2 3 4",
                "`\u001b[A\u001b[6~` => 1 2 3 4 | 1 2 3 4 5 6 7 8",
                "`\u001b[F` => 1 2 3 4 5 6 7 8 9 10",
                "`\u0003 ` => 1 2 3 4",
            })
    void scrollsOnKeys(String typed, String pages) throws InterruptedException {
        String shown = shown(new TestSession().on(new ScriptedTerminal(typed)), text(10));

        assertThat(shown.replace("\u001b[H\u001b[2J", "\r|\r\n")
                        .replaceAll("--[^\r]*|\u001b\\[K", "")
                        .replaceAll("\\s+", " ")
                        .strip())
                .isEqualTo(pages);
        assertThat(shown).as("the prompt begins on a clean line").endsWith("\r\u001b[K");
    }

    @Test
    void printsShortTextDirectly() throws InterruptedException {
        assertThat(shown(new TestSession().on(new ScriptedTerminal("")), text(4)))
                .isEqualTo(text(4));
    }

    @Test
    void doesNotPageInPipeWatchOrScript() throws InterruptedException {
        TestSession session = new TestSession().on(new ScriptedTerminal(""));
        for (String line : List.of("help | sort", "watch -c 1 help", "source -")) {
            assertThat(session.run(line, "help\n".getBytes(StandardCharsets.UTF_8))
                            .out())
                    .as(line)
                    .doesNotContain("next page");
        }
        for (String line : List.of("help", "service create --help")) {
            assertThat(session.run(line).out()).as(line).contains("next page");
        }
    }
}
