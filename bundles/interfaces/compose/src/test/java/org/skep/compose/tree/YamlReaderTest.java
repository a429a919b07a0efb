package org.skep.compose.tree;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;

class YamlReaderTest {

    private static final SourceOrigin ORIGIN = new SourceOrigin("compose.yaml", "/", Environment.of(Map.of()));

    /** Valid and invalid lines of YAML, separated by semicolons. */
    private static final List<String> LINES =
            List.of(("a:;b:;a: 1;b: x y;c: 'q';d: \"q\" # c;- ;- a;- a: 1;- - b;-;# c;;  ;text;"
                            + "e: [a, b];f: {a: 1, b: [x]};g: [a,;];h: |;i: >-;j: &x 1;k: *x;<<: *x;? a;: b;l: a: b;m: - a;"
                            + "p: \"a\\n\";q: 'it''s';---;...;r: !reset;s:t;t: :80;w: {a:1};x: {a: };y: [a:b, c: d];z: 'open;"
                            + "\tb: 1;a : 1;\"a\": 1;d: [] x;e: [-];- [a]: b;j: [a #b;k: {a};%YAML 1.2;l: @;m: größe")
                    .split(";"));

    private static List<YamlNode> read(String text, ProblemCollector problems) {
        return YamlReader.read(ORIGIN, text.getBytes(StandardCharsets.UTF_8), problems);
    }

    private static YamlNode child(YamlNode mapping, String key) {
        return ((Mapping) mapping).fields().get(key).value();
    }

    @Test
    void keepsScalarsAsWrittenWithTheirPositions() {
        YamlNode root = read("""
                ---
                # größe
                ports:
                - 22:22
                - "0440"
                url: http://example.org/#top   # a comment
                empty:
                """, new ProblemCollector()).get(0);

        assertThat(((Sequence) child(root, "ports")).items())
                .containsExactly(
                        new Scalar(new SourcePosition(ORIGIN, 4, 3), YamlNode.Tag.NONE, "22:22", false, ""),
                        new Scalar(new SourcePosition(ORIGIN, 5, 3), YamlNode.Tag.NONE, "0440", true, ""));
        assertThat(((Scalar) child(root, "url")).text()).isEqualTo("http://example.org/#top");
        assertThat(child(root, "empty").isPresent()).isFalse();
    }

    @Test
    void reportsInvalidYamlAsAProblemWithAPosition() {
        Random random = new Random(1);
        int invalid = 0;
        for (int i = 0; i < 2_000; i++) {
            String text = IntStream.rangeClosed(0, random.nextInt(5))
                    .mapToObj(line -> "  ".repeat(random.nextInt(3)) + LINES.get(random.nextInt(LINES.size())))
                    .collect(Collectors.joining("\n"));
            ProblemCollector problems = new ProblemCollector();
            read(text, problems);
            invalid += problems.entries().isEmpty() ? 0 : 1;
            assertThat(problems.entries())
                    .as(text)
                    .allMatch(problem -> problem.position().line() > 0);
        }
        assertThat(invalid).isBetween(200, 1_800);
    }

    @Test
    void memoryGrowsLinearlyWithTheLengthOfALine() {
        byte[] content = ("a: " + "x".repeat(1 << 20)).getBytes(StandardCharsets.UTF_8);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(YamlReader.read(ORIGIN, content, new ProblemCollector())).hasSize(1);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100L * content.length);
    }
}
