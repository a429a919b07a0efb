package org.skep.shell.line;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class InlineYamlTest {

    private static Object load(String document, Map<String, String> values) {
        ShellLine line = ShellLine.parse("deploy <<EOF\n" + document + "EOF", new Variables(values, true));
        String yaml =
                InlineYaml.of(line.pipelines().get(0).document().orElseThrow()).orElseThrow();
        return new Load(LoadSettings.builder().build()).loadFromString(yaml);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"pa$$w0rd", "ab #cd", "a: b", "[a]", "{\"a\": 1}", "'a'", "\"a\\", "null", "", " a\n- b\n", "🔑*"
            })
    void valueArrivesUnchanged(String value) {
        String escaped = value.replace("$", "$$");
        assertThat(load("""
                        environment:  # 🔑 ${V}
                          PLAIN: &a ${V}
                          ALIAS: *a
                          SINGLE: 'a${V}'
                          DOUBLE: "${V}\\${OWN}"
                          BLOCK: |
                            ${V}
                          LAST: b
                        labels: [a=${V}, b]
                        """, Map.of("V", value)))
                .isEqualTo(Map.of(
                        "environment",
                        Map.of(
                                "PLAIN",
                                escaped,
                                "ALIAS",
                                escaped,
                                "SINGLE",
                                "a" + escaped,
                                "DOUBLE",
                                escaped + "${OWN}",
                                "BLOCK",
                                escaped + "\n",
                                "LAST",
                                "b"),
                        "labels",
                        List.of("a=" + escaped, "b")));
    }

    @Test
    void variablesCanSupplyNumbersCollectionsAndLines() {
        Map<String, String> values =
                Map.of("N", "3", "LIST", "[a, b]", "LINE", "user: ann", "ITEM", "- c", "EMPTY", "", "PW", "a #b");
        assertThat(load("""
                        replicas: ${N}
                        command: ${LIST}
                        ${LINE}
                        ${EMPTY}
                        ports:
                          ${ITEM}
                        environment: {PW: ${PW}}
                        """, values))
                .isEqualTo(Map.of(
                        "replicas", 3,
                        "command", List.of("a", "b"),
                        "user", "ann",
                        "ports", List.of("c"),
                        "environment", Map.of("PW", "a #b")));
    }

    @Test
    void variablesCanSupplyFlowEntriesCommentsAndNull() {
        Map<String, String> values =
                Map.of("ITEMS", "a, b", "OFF", "# ", "NONE", "null", "PW", "a$b #c", "LINE", "A: b");
        assertThat(load("""
                        command: [${ITEMS}]
                        ${OFF}user: ann
                        ports: ${NONE}
                        content: |
                          ${PW}
                        environment:
                          PW: ${PW}
                          ${LINE}  # more entries
                        """, values))
                .hasToString("{command=[a, b], ports=null, content=a$$b #c\n, environment={PW=a$$b #c, A=b}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"a\":1}", "Authorization: Bearer x", ""})
    void variablesInAnchorsAndArgumentsAreText(String value) {
        assertThat(load("x-env: &env\n  HEADER: ${V}\ncommand:\n  - ${V}\n", Map.of("V", value)))
                .isEqualTo(Map.of("x-env", Map.of("HEADER", value), "command", List.of(value)));
    }

    @Test
    void quotedEntriesAreYamlAndBracketsInTextAreText() {
        Map<String, String> values = Map.of("ARGS", "\"-c\", \"echo hi\"", "PORT", "'80:80'", "PW", "P=a$b");
        assertThat(load("""
                        command: [sh, ${ARGS}]
                        ports:
                          - ${PORT}
                        labels: [${PW}]
                        environment:
                          J: '{"a": [${PW}]}'
                          Q: ${PORT}
                        """, values))
                .hasToString("{command=[sh, -c, echo hi], ports=[80:80], labels=[P=a$$b],"
                        + " environment={J={\"a\": [P=a$$b]}, Q='80:80'}}");
    }
}
