package org.skep.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ForwardedEnvironmentTest {

    @Test
    void sendsEnvironmentForCommands() {
        assertThat(new ForwardedEnvironment(Map.of("GREETING", "hi", "COLUMNS", "80", "LINES", "24")).toSend())
                .containsOnlyKeys("GREETING", "SKEP_PWD", "SKEP_TZ")
                .containsEntry("GREETING", "hi");
    }
}
