package org.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

class SwarmModeChecksTest {

    private static final String STATE = """
            {"Services": [{
              "Spec": {"Name": "web", "TaskTemplate": {"Resources": {"Limits": {"MemoryBytes": 1000}}}},
              "Tasks": [{"NodeID": "used", "DesiredState": "running", "Status": {"State": "running"}}]}]}
            """;

    @Test
    void refusesMissingMemoryLimitsOnlyWhereATaskNeedsThem() {
        assertThat(isRefused("used", false)).isTrue();
        assertThat(isRefused("used", true)).isFalse();
        assertThat(isRefused("other", false)).isFalse();
    }

    private static boolean isRefused(String nodeId, boolean hasMemoryLimits) {
        Findings findings = new Findings();
        SwarmModeNode node =
                new SwarmModeNode(JsonValue.of(Map.of("ID", nodeId, "Spec", Map.of("Availability", "active"))));
        new SwarmModeChecks(new SwarmModeState(JsonReader.read(STATE.getBytes(StandardCharsets.UTF_8))), findings)
                .checkEngine(node, JsonValue.of(Map.of("MemoryLimit", hasMemoryLimits)));
        return findings.hasRefusals();
    }
}
