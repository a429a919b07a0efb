package org.skep.archives;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DockerIgnoreRulesTest {

    @ParameterizedTest
    @CsvSource({
        "node_modules, node_modules/a/b, true",
        "node_modules/, node_modules, true",
        "/build, build, true",
        "./build, build/x, true",
        "build, app/build, false",
        "**/build, build, true",
        "**/build, a/b/build/c, true",
        "**/*.log, x.log, true",
        "a/**/z, a/z, true",
        "a/**/z, a/b/c/z, true",
        "*.md, README.md, true",
        "*.md, docs/README.md, false",
        "*/temp*, some/temporary.txt, true",
        "temp?, temp, false",
        "[a-c]x, bx, true",
        "[^a-c]x, bx, false",
        "a.b, aXb, false",
        "a-b+c, a-b+c, true",
        "., anything, false",
    })
    void matchesAsDockerDoes(String rule, String path, boolean out) {
        assertThat(new DockerIgnoreRules(rule).isExcluded(path)).isEqualTo(out);
    }

    @Test
    void theLastRuleDecides() {
        DockerIgnoreRules rules = new DockerIgnoreRules("# all\n*\n!src\nsrc/*.tmp\r\n\n");

        assertThat(rules.isExcluded("secret")).isTrue();
        assertThat(rules.isExcluded("src/Main.java")).isFalse();
        assertThat(rules.isExcluded("src/x.tmp")).isTrue();
    }
}
