package org.skep.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.SkepException;
import org.skep.template.task.TaskTemplates;

/**
 * Any template gives a result or a template error. For a longer run, set the system properties {@code skep.fuzz.runs} and
 * {@code skep.fuzz.seed}.
 */
@Tag("slow")
class MutatedTemplateTest {

    private static final int RUNS = Integer.getInteger("skep.fuzz.runs", 10_000);
    private static final long SEED = Long.getLong("skep.fuzz.seed", 1);
    private static final Map<String, Object> DATA =
            Map.of("Name", "web", "Ports", List.of(80L, 443L), "Labels", Map.of("a", "b"), "Ratio", 0.5);
    private static final List<String> SEEDS = List.of(
            "{{.Name}} {{- .Labels.a | upper -}} {{/* comment */}}",
            "{{if eq .Name \"web\" `db`}}a{{else if lt .Ratio 1}}b{{else}}c{{end}}",
            "{{range $i, $p := .Ports}}{{$i}}={{$p}}{{else}}none{{end}}",
            "{{with $x := index .Labels \"a\"}}{{$x = len .}}{{$x}}{{end}}",
            "{{printf \"%5.2f %c %q %[1]v %*d\" .Ratio 65 66 3 4}}",
            "{{index .Name 1}} {{slice .Name 1 2}} {{join (split .Name \"e\") \",\"}}",
            "{{pad (truncate (title .Name) 2) 1 1}} {{json .}} {{and 1 (not nil)}}");
    private static final List<String> TOKENS = List.of(
            "{{",
            "}}",
            "(",
            ")",
            "|",
            "\"",
            "`",
            "\\",
            " ",
            "-",
            ".",
            "$",
            ",",
            ":=",
            "=",
            "%",
            "*",
            "[9]",
            "0",
            " -1 ",
            " nil ",
            " . ",
            " .Nope ",
            " .Ports ",
            " eq ",
            " index ",
            " slice ",
            " printf ",
            "{{end}}",
            "{{else}}",
            "{{range .}}",
            "\n",
            "\uD83D\uDE00");

    @Test
    void mutatedTemplates() {
        Random random = new Random(SEED);
        for (int run = 0; run < RUNS; run++) {
            String text = mutate(SEEDS.get(run % SEEDS.size()), random);

            assertThatCode(() -> resultOrError(text))
                    .as("run %d: %s", run, text)
                    .doesNotThrowAnyException();
            assertThat(resultOrError(TaskTemplates.escape(text))).isEqualTo(text);
        }
    }

    @Test
    void invalidArgumentsAreTemplateErrors() {
        assertThat(resultOrError("{{eq}}")).contains("too few arguments");
        assertThat(resultOrError("{{index .Name -1}}")).contains("'index' is out of range");
        assertThat(resultOrError("{{printf \"%f\" " + "9".repeat(400) + ".0}}")).contains("is too large");
        assertThat(resultOrError("{{printf \"%c\" 9999999}}")).isEqualTo("\uFFFD");
    }

    /** With these sizes, recursion would overflow the stack, and quadratic work would not end before the timeout. */
    @Test
    @Timeout(120)
    void largeTemplatesAreBounded() {
        int count = 100_000;

        assertThat(resultOrError("{{if 1}}".repeat(count))).contains("nested more than 100 deep");
        assertThat(resultOrError("{{if 0}}" + "{{else if 0}}".repeat(count) + "{{end}}"))
                .contains("nested more than 100 deep");
        assertThat(resultOrError("{{" + "(".repeat(count) + "}}")).contains("pipes and parentheses");
        assertThat(resultOrError("{{1" + "|print".repeat(count) + "}}")).contains("pipes and parentheses");
        assertThat(resultOrError("{{.Labels" + ".x".repeat(count) + "}}")).isEqualTo("<no value>");
        assertThat(resultOrError("{{range 8000000}}" + "{{$a := 1}}".repeat(count) + "{{end}}"))
                .contains("too much output");
        assertThat(resultOrError("{{printf \"" + "%[1]s".repeat(count) + "\" \"" + "a".repeat(count) + "\"}}"))
                .contains("too much output");
    }

    private static String resultOrError(String text) {
        try {
            return Template.parse(text).render(DATA);
        } catch (SkepException e) {
            if (!Template.isWrong(e)) {
                throw e;
            }
            return e.getMessage();
        }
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
