package org.skep.compose.variable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.compose.tree.Environment;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.SourceOrigin;
import org.skep.compose.tree.SourcePosition;
import org.skep.compose.variable.Interpolation.BadTemplateException;

/**
 * Any env file, and any text with variables, gives a result or a reported error. For a longer run, set the system properties
 * {@code skep.fuzz.runs} and {@code skep.fuzz.seed}.
 */
@Tag("slow")
class MutatedInputTest {

    private static final int RUNS = Integer.getInteger("skep.fuzz.runs", 10_000);
    private static final long SEED = Long.getLong("skep.fuzz.seed", 1);
    private static final SourceOrigin ORIGIN =
            new SourceOrigin("vars", "/", Environment.of(Map.of("SET", "value", "EMPTY", "")));
    private static final String ENV_FILE =
            "# comment\nexport A = a #b\nB: \"x\\n\\0101\n${A:-{}}\" C=1\nD='$A\\''\nSET\nE=${B}${NONE:+$A}\n";
    private static final String TEXT = "a $$ $SET ${SET} ${NONE:-${EMPTY:+x}{\"a\":1}} ${SET:?why} ${NONE-}";
    private static final List<String> TOKENS = List.of(
            "$",
            "${",
            "{",
            "}",
            ":",
            "-",
            "+",
            "?",
            "=",
            "\"",
            "'",
            "\\",
            "\\0",
            "#",
            " ",
            "\t",
            "\n",
            "\r",
            "\0",
            "export ",
            "$A",
            "${A:-",
            "\uFEFF",
            "\u00a0",
            "\uD83D\uDE00");

    @Test
    void mutatedEnvFiles() {
        Random random = new Random(SEED);
        int valid = 0;
        for (int run = 0; run < RUNS; run++) {
            String text = mutate(ENV_FILE, random);
            byte[] content = text.getBytes(run % 10 == 0 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
            if (run % 7 == 0) {
                content[random.nextInt(content.length)] = (byte) random.nextInt(256);
            }
            boolean raw = random.nextInt(5) == 0;
            ProblemCollector problems = new ProblemCollector();

            assertThatCode(() -> EnvFileParser.read(ORIGIN, content, raw, Map.of(), problems))
                    .as("run %d: %s", run, text)
                    .doesNotThrowAnyException();

            assertThat(problems.entries())
                    .allMatch(entry ->
                            entry.position().line() > 0 && !entry.message().contains("\n"));
            valid += problems.entries().stream().anyMatch(ProblemCollector.Entry::fatal) ? 0 : 1;
        }
        assertThat(valid).as("both valid and invalid files occur").isStrictlyBetween(0, RUNS);
    }

    @Test
    void mutatedVariables() {
        Random random = new Random(SEED);
        for (int run = 0; run < RUNS; run++) {
            String text = mutate(TEXT, random);

            assertThatCode(() -> resultOrError(text))
                    .as("run %d: %s", run, text)
                    .doesNotThrowAnyException();
            assertThat(resultOrError(text.replace("$", "$$"))).isEqualTo(text);
        }
    }

    /** With these sizes, quadratic work would not end before the timeout. */
    @Test
    @Timeout(120)
    void largeInputsTakeLinearWork() {
        int count = 200_000;

        assertThat(resultOrError("${NONE:-".repeat(count) + "}".repeat(count)))
                .contains("nested more than 50 levels deep");
        assertThat(resultOrError("${NONE:-".repeat(count))).contains("is not closed");
        assertThat(resultOrError("${NONE:-a}".repeat(count))).isEqualTo("a".repeat(count));
        assertThat(resultOrError("${NONE:-{a}\n".repeat(count))).isEqualTo("{a\n".repeat(count));
        assertThat(errors("A='a'".repeat(count))).isEmpty();
        assertThat(errors("# comment\n".repeat(count))).isEmpty();
        assertThat(errors("A=\"" + "\\0".repeat(count))).isEqualTo("a quote is not closed");
        assertThat(errors("A='a'" + "b".repeat(count) + "!")).contains("after the closing quote");
    }

    @Test
    void variablesCannotDoubleWithoutLimit() {
        assertThat(errors("A=aaaa\n" + "A=$A$A\n".repeat(100))).contains("expand to more than 8388608 characters");
    }

    private static String resultOrError(String text) {
        try {
            SourcePosition at = new SourcePosition(ORIGIN, 1, 1);
            return Interpolation.expand(text, new WarningVariableSource(ORIGIN::variable, at, new ProblemCollector()));
        } catch (BadTemplateException e) {
            return e.getMessage();
        }
    }

    private static String errors(String envFile) {
        ProblemCollector problems = new ProblemCollector();
        EnvFileParser.read(ORIGIN, envFile.getBytes(StandardCharsets.UTF_8), false, Map.of(), problems);
        return problems.entries().stream()
                .filter(ProblemCollector.Entry::fatal)
                .map(ProblemCollector.Entry::message)
                .collect(Collectors.joining("\n"));
    }

    /** Inserts a token, deletes a part or repeats a part, up to five times. */
    private static String mutate(String seed, Random random) {
        StringBuilder text = new StringBuilder(seed);
        for (int left = 1 + random.nextInt(5); left > 0; left--) {
            int from = random.nextInt(text.length() + 1);
            int to = Math.min(text.length(), from + random.nextInt(12));
            switch (random.nextInt(4)) {
                case 0 -> text.delete(from, to);
                case 1 -> text.insert(from, text.substring(from, to).repeat(random.nextInt(20)));
                default -> text.insert(from, TOKENS.get(random.nextInt(TOKENS.size())));
            }
        }
        return text.toString();
    }
}
